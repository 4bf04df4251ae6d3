#include "formats/results/output_guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <system_error>

#include "base/os/posix_file.hpp"
#include "formats/results/output_file.hpp"

namespace nexa::formats {
namespace {

/// How a kind of output is recognized. An HDF5 file has `begins` as its attribute `format`.
struct OutputSignature {
  const char* name;
  std::string_view begins;
  std::string_view contains{};
  std::size_t within = 4096;  ///< bytes from the start of the file
};

constexpr std::string_view html_start = "<!doctype html>";
/// Enough for the list of a million files.
constexpr std::size_t longest_manifest = std::size_t{128} << 20;

/// In the order of `OutputKind`.
constexpr auto output_signatures = std::to_array<OutputSignature>({
    {"the HDF5 file of a simulation", "nexa-run"},
    {"a simulation report", html_start, "<title>nexapod simulation report</title>"},
    {"the summary of a simulation", "{", "\"schema\": \"nexa.sim_run/", 64},
    {"the metadata of a simulation", "{", "\"schema\": \"nexa.run_meta/", 64},
    {"the job table of a simulation", "job_id,workload_name,", ",tier,node_class,selected_by,"},
    {"the event log of a simulation", R"({"schema":"nexa.event_log/)"},
    {"the ledger of a simulation", R"({"v":)", R"("type":"genesis","ledger":"simulation/)", 256},
    {"a file of inferred settings", "# Inferred from the recorded schedule."},
    {"a comparison report", html_start, "<title>nexapod comparison</title>"},
    {"the HDF5 file of a study", "nexa-study"},
    {"a study report", html_start, "<title>nexapod study</title>"},
    {"a study journal", R"({"study":)"},
    {"a policy file from 'nexa tune apply'", "name: ", "\nprovenance:\n  study: "},
    {"a scenario from 'nexa tune apply'", tuned_scenario_heading},
    {"a report of suspect nodes", html_start, "<title>Suspect nodes</title>"},
    {"an ensemble summary", "{", "\"schema\": \"nexa.ensemble_summary/", 64},
    {"a result archive", std::string_view("SHA256SUMS\0", 11), ".intoto.jsonl\n", longest_manifest},
    {"the signature of a result archive", "untrusted comment: nexapod result archive\n"},
    {"an attestation bundle", R"({"payload":")", R"("payloadType":"application/vnd.in-toto+json")",
     longest_manifest},
    {"a ledger proof", "", "\n\n\u2014 ", 65'536},
    {"a ledger checkpoint", "", "\n\n\u2014 ", 65'536},
    {"an agent's metrics file", "# HELP nexapod_agent_"},
});
static_assert(output_signatures.size() == static_cast<std::size_t>(OutputKind::agent_metrics) + 1);

/// A proof and a checkpoint both end with a signed note, whose third line is a SHA-256 in base64.
bool is_signed_tree(std::string_view text, OutputKind kind) {
  const bool is_proof = text.starts_with("c2sp.org/tlog-proof@") || text.starts_with("old ");
  if (is_proof != (kind == OutputKind::ledger_proof)) return false;
  if (is_proof) text.remove_prefix(text.find("\n\n") + 2);
  for (int line = 0; line < 2; ++line) text.remove_prefix(text.find('\n') + 1);
  constexpr std::size_t digits = 43;
  return text.find("=\n") == digits;
}

core::Result<bool> is_output_of_kind(const PlannedOutput& output, const OutputSignature& signature,
                                     std::uintmax_t bytes) {
  std::ifstream file(output.path, std::ios::binary);
  std::string head(std::min<std::uintmax_t>(bytes, signature.within), '\0');
  if (!file.read(head.data(), static_cast<std::streamsize>(head.size())))
    return base::system_error("read", output.path, errno);
  if (output.kind == OutputKind::run_hdf5 || output.kind == OutputKind::study_hdf5)
    return hdf5::format_of_file(output.path) == signature.begins;
  if (!head.starts_with(signature.begins) || !head.contains(signature.contains)) return false;
  const bool is_note =
      output.kind == OutputKind::ledger_proof || output.kind == OutputKind::checkpoint;
  return !is_note || is_signed_tree(head, output.kind);
}

}  // namespace

core::Result<void> check_replaceable(std::initializer_list<PlannedOutput> outputs,
                                     std::span<const std::string> inputs) {
  for (const PlannedOutput& output : outputs) {
    std::error_code not_a_file;
    const std::uintmax_t bytes = std::filesystem::file_size(output.path, not_a_file);
    if (not_a_file || bytes == 0) continue;
    for (const std::string& input : inputs) {
      if (!std::filesystem::equivalent(output.path, input, not_a_file)) continue;
      return core::make_error(
          core::ErrorCode::invalid_argument,
          fmt::format("the output '{}' would replace the input '{}'", output.path, input),
          "choose another name for the output");
    }
    const OutputSignature& signature = output_signatures.at(static_cast<std::size_t>(output.kind));
    const auto is_earlier = is_output_of_kind(output, signature, bytes);
    if (!is_earlier) return is_earlier.error();
    if (*is_earlier) continue;
    return core::make_error(core::ErrorCode::invalid_argument,
                            fmt::format("'{}' exists and is not {}", output.path, signature.name),
                            "choose another name for the output, or remove that file");
  }
  return {};
}

core::Result<void> check_archive_replaceable(const std::string& path) {
  if (path.empty()) return {};
  return check_replaceable(
      {{path, OutputKind::result_archive}, {path + ".minisig", OutputKind::archive_signature}});
}

}  // namespace nexa::formats
