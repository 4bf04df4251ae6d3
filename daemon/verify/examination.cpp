#include "daemon/verify/examination.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <limits>
#include <optional>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"
#include "base/tree/output_tree.hpp"
#include "core/bytes/hex.hpp"
#include "daemon/store/replica_seal.hpp"
#include "daemon/verify/native_comparison.hpp"
#include "daemon/verify/result_stage.hpp"
#include "daemon/verify/rounding_comparison.hpp"
#include "formats/job/output_patterns.hpp"
#include "validator/commit.hpp"
#include "verify/attest/dsse.hpp"
#include "verify/compare/output_comparer.hpp"
#include "worker/replica_folder.hpp"
#include "worker/result_subjects.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

constexpr std::size_t longest_reveal = std::size_t{8} << 20;

/// Why the statement does not prove the result; nothing where it does.
std::optional<std::string> fault_of_statement(const Examination& wanted,
                                              const protocol::ReplicaReveal& reveal,
                                              const base::OutputTree& tree) {
  const base::PublicKey key{wanted.node_key};
  const auto envelope = verify::parse_envelope(reveal.envelope, "envelope");
  if (!envelope) return "its statement is not a valid envelope: " + envelope.error().message;
  const auto payload = verify::verify_envelope(*envelope, std::span(&key, 1));
  if (!payload) return "its statement is not signed by the node's key";
  const auto statement = verify::parse_statement(*payload, "statement");
  if (!statement) return "its statement cannot be read: " + statement.error().message;
  const auto* result = std::get_if<verify::ResultAttestation>(&*statement);
  if (result == nullptr) return "its statement is not about a result";
  if (!(result->invocation == wanted.invocation)) {
    return "its statement is about replica " + verify::to_text(result->invocation) + " and not " +
           verify::to_text(wanted.invocation);
  }
  if (!result->binding || !(*result->binding == wanted.binding)) {
    return "its statement was made for another contract or attempt";
  }
  if (result->node != wanted.node_uri) return "its statement is that of another node";
  std::vector<verify::OutputFile> files = worker::subjects_of(tree);
  std::vector<verify::OutputFile> stated = result->outputs;
  std::sort(files.begin(), files.end());
  std::sort(stated.begin(), stated.end());
  if (files != stated) return "its statement does not match the uploaded files";
  return std::nullopt;
}

/// Puts files and names of a tree on disk.
Result<void> make_durable(const std::string& folder) {
  std::error_code error;
  std::vector<std::string> paths{folder};
  for (auto it = std::filesystem::recursive_directory_iterator(folder, error);
       !error && it != std::filesystem::recursive_directory_iterator(); it.increment(error)) {
    const auto kind = it->symlink_status(error).type();
    const bool has_content = kind == std::filesystem::file_type::regular ||
                             kind == std::filesystem::file_type::directory;
    if (has_content) paths.push_back(it->path().string());
  }
  if (error) return base::system_error("list", folder, error.value());
  for (const std::string& path : paths) {
    const base::FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
    if (!file.is_open()) return base::system_error("open", path, errno);
    if (::fsync(file.get()) != 0) return base::system_error("sync", path, errno);
  }
  return {};
}

std::uint64_t distance_in_ppm(double distance) {
  const double scaled = distance * 1e6;
  return scaled < 1e18 ? static_cast<std::uint64_t>(scaled)
                       : std::numeric_limits<std::uint64_t>::max();
}

/// What the outputs of two replicas are to each other, all comparators together.
Result<ResultComparison> compare_with(verify::compare::OutputComparer& comparer,
                                      const std::string& own, const EarlierResult& earlier,
                                      const ResultStage& stage) {
  const auto paths = comparer.compare(stage.outputs_of(own), stage.outputs_of(earlier.folder),
                                      verify::compare::OutputComparer::Until::first_difference);
  if (!paths) return paths.error();
  ResultComparison found{
      .other = earlier.replica, .equal = true, .distance = 0, .lean_permille = 0, .reason = {}};
  for (const verify::compare::ComparedPath& path : *paths) {
    found.equal = path.outcome.equal;
    found.distance = std::max(found.distance, distance_in_ppm(path.outcome.distance));
    if (!path.outcome.reason.empty()) found.reason = path.name + ": " + path.outcome.reason;
  }
  return found;
}

/// A comparison with a damaged file would make an honest node lose its vote.
Result<void> verify_compared_files(const Examination& wanted) {
  const auto damaged = [](const std::string& what) {
    return core::make_error(core::ErrorCode::corrupt, "nexad's copy of " + what + " is damaged");
  };
  for (const std::string& input : wanted.inputs) {
    const std::filesystem::path path(input);
    const std::string name = path.parent_path().filename().string() + path.filename().string();
    if (core::to_hex(base::sha256_file(path).value_or({})) != name)
      return damaged("an input of the comparison");
  }
  if (wanted.exact && wanted.hosts.empty()) return {};
  for (const EarlierResult& earlier : wanted.earlier) {
    const auto tree =
        formats::job::hash_job_outputs(earlier.folder + "/outputs", wanted.outputs, wanted.files);
    if (!tree && tree.error().code == core::ErrorCode::io) return tree.error();
    if (!tree || tree->digest != earlier.digest ||
        (!wanted.hosts.empty() && !log_matches_seal(earlier.folder)))
      return damaged("the result of replica " + std::to_string(earlier.replica.value));
  }
  if (wanted.hosts.empty() || log_matches_seal(wanted.folder)) return {};
  return damaged("its logs");
}

Examined unproven(std::string problem) {
  Examined examined;
  examined.problem = std::move(problem);
  return examined;
}

Result<Examined> look_at(const Examination& wanted, const ResultStage& stage) {
  const std::string file = wanted.folder + "/reveal.json";
  const auto text = base::read_file(file, longest_reveal);
  if (!text) return text.error();
  const auto reveal = protocol::parse_replica_reveal(*text, file);
  if (!reveal) return unproven("its upload cannot be read: " + reveal.error().message);
  const bool holds = validator::opens(base::sha256_of_parts, wanted.commitment,
                                      {.task = wanted.binding.contract,
                                       .node_key = wanted.node_key,
                                       .attempt = wanted.invocation.attempt},
                                      {.result = reveal->result, .salt = reveal->salt});
  if (!holds) return unproven("its result is not the one that it committed to");
  const auto tree =
      formats::job::hash_job_outputs(wanted.folder + "/outputs", wanted.outputs, wanted.files);
  // That this machine cannot read them well is no fault of theirs.
  const bool is_readable = tree || (tree.error().code != core::ErrorCode::io &&
                                    tree.error().code != core::ErrorCode::conflict);
  if (!is_readable) return tree.error();
  if (!tree) return unproven("its outputs cannot be hashed: " + tree.error().message);
  if (tree->digest != reveal->result) {
    return unproven("the uploaded outputs do not match its commitment");
  }
  if (auto fault = fault_of_statement(wanted, *reveal, *tree)) return unproven(*fault);
  if (!wanted.outputs.empty()) {
    if (auto durable = make_durable(wanted.folder + "/outputs"); !durable) return durable.error();
  }
  Examined examined;
  examined.proven = true;
  examined.digest = tree->digest;
  examined.envelope = reveal->envelope;
  if (wanted.earlier.empty()) return examined;
  if (auto verified = verify_compared_files(wanted); !verified) return verified.error();
  verify::compare::OutputComparer comparer(wanted.outputs, workplace_of(wanted));
  for (const EarlierResult& earlier : wanted.earlier) {
    if (wanted.exact) break;
    auto comparison = compare_with(comparer, wanted.folder, earlier, stage);
    if (!comparison) return comparison.error();
    examined.comparisons.push_back(std::move(*comparison));
  }
  const bool is_native = !wanted.hosts.empty();
  if (is_native) {
    if (auto done = judge_native_result(wanted, examined); !done) return done.error();
  }
  if (wanted.marks_rounding) mark_rounding(wanted, stage, examined);
  examined.wants_tie_break = is_native && wants_experiment(wanted, examined);
  if (!examined.wants_tie_break) examined.next_experiment = NextExperiment::none;
  return examined;
}

}  // namespace

Result<Examined> examine(const Examination& wanted) {
  return examine(wanted, ResultStage());
}

Result<Examined> examine(const Examination& wanted, const ResultStage& stage) {
  auto examined = look_at(wanted, stage);
  const bool is_kept = wanted.handed_in || worker::is_of_this_boot(wanted.folder);
  if (examined && examined->proven) return examined;
  if (!is_kept) {
    return core::make_error(core::ErrorCode::corrupt,
                            "this machine went down before its outputs were persisted");
  }
  if (!examined || matches_seal(wanted.folder)) return examined;
  return core::make_error(core::ErrorCode::corrupt, "it was damaged after nexad had received it");
}

}  // namespace nexa::daemon
