#include "daemon/store/job_files_check.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "base/crypto/sha256.hpp"
#include "base/tree/live_copy.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/store/environment_files.hpp"
#include "daemon/store/purged_files.hpp"
#include "daemon/store/replica_seal.hpp"
#include "formats/job/output_patterns.hpp"

namespace nexa::daemon {

JobFilesCheck::JobFilesCheck(const StateFolder& state, const Cluster& cluster, const JobRecord& job,
                             const std::shared_ptr<FileReaders>& readers)
    : state_(state),
      job_(job.id),
      outputs_(job.description.outputs),
      most_files_(job.description.resources.files),
      purged_(job.purged.value_or(PurgeRecord{})) {
  if (!job.handling.concealed.empty()) with_environment_ = job;
  if (cluster.may_run_again(job)) needed_inputs_ = job.description.inputs;
  for (const ReplicaRecord& replica : job.replicas) {
    if (replica.phase == ReplicaPhase::on_node || (purged_.outputs && purged_.logs)) continue;
    replicas_.push_back({replica.replica, ReplicaFiles(state, job, replica, readers),
                         replica.digest,
                         job.phase() == JobPhase::accepted && !job.control && replica.agrees()});
  }
}

core::Error JobFilesCheck::damage(const std::string& file, const std::string& message) const {
  return damage_in(file, message,
                   fmt::format("restore the file from a backup, or run 'nexa job purge {}'; an "
                               "intact replica is served meanwhile, if there is one",
                               job_.value));
}

bool JobFilesCheck::has_result(const std::string& directory, const core::Digest& digest) const {
  const auto tree = formats::job::hash_job_outputs(directory, outputs_, most_files_);
  return tree && tree->digest == digest;
}

JobFilesCheck::Outputs JobFilesCheck::check_replica(const Replica& replica,
                                                    Findings& findings) const {
  const auto report = [&](const std::string& name) {
    findings.damage.push_back(
        damage(replica.files.place() + (replica.files.is_packed() ? "" : '/' + name),
               fmt::format("'{}' of replica {} of job {} is missing or changed", name,
                           replica.id.value, job_.value)));
  };
  std::error_code ignored;
  const auto held = replica.files.directory(std::filesystem::temp_directory_path(ignored));
  // `check_pack` reports a damaged one.
  if (!held && held.error().code != core::ErrorCode::corrupt)
    findings.damage.push_back(held.error());
  if (!held) return replica.is_result && !purged_.outputs ? Outputs::damaged : Outputs::none;
  const std::string directory = held->path + '/';
  const auto seal = replica.files.seal();
  if (!seal) report(seal_file);
  if (seal && seal->empty() && ::access((directory + "stdout").c_str(), F_OK) == 0)
    ++findings.unsealed_replicas;
  const ReplicaSeal digests = seal.value_or({});
  for (const auto& [name, digest] : digests) {
    if (is_output_file(name) || (purged_.logs && is_log_file(name))) continue;
    if (base::sha256_file(directory + name).value_or({}) != digest) report(name);
  }
  const auto notes = read_checked_file(directory + findings_file, std::size_t{1} << 30);
  if (!notes && notes.error().code != core::ErrorCode::not_found) report(findings_file);

  const auto sealed = digests.find("outputs");
  if (purged_.outputs || (sealed == digests.end() && !(replica.is_result && replica.digest)))
    return Outputs::none;
  const bool is_sound =
      replica.digest ? has_result(directory + "outputs", *replica.digest)
                     : digest_of_outputs(directory + "outputs").value_or({}) == sealed->second;
  return is_sound ? Outputs::sound : Outputs::damaged;
}

bool JobFilesCheck::copy_outputs(const Replica& from, const Replica& to) const {
  const auto source = from.files.directory();
  if (!source || !to.files.restore()) return false;
  const std::string outputs = to.files.place() + "/outputs";
  const std::string copy = outputs + ".new";
  std::error_code error;
  std::filesystem::remove_all(copy, error);
  base::CopiedFiles count;
  const bool is_copied = base::copy_live_tree(source->path + "/outputs", copy, count) &&
                         has_result(copy, *to.digest) && base::sync_file_system(copy);
  if (is_copied) std::filesystem::remove_all(outputs, error);
  if (is_copied && !error) std::filesystem::rename(copy, outputs, error);
  const bool is_replaced = is_copied && !error;
  std::filesystem::remove_all(copy, error);
  return is_replaced;
}

void JobFilesCheck::check_pack(bool repairs, Findings& findings) const {
  const std::string path = state_.pack(job_);
  const auto pack = JobPack::read(path);
  if (!pack && pack.error().code == core::ErrorCode::not_found) return;
  const auto is_readable = [](const PackedReplica& one) { return one.unpack().has_value(); };
  const bool is_whole = pack && pack->lost == 0 && std::ranges::all_of(pack->replicas, is_readable);
  if (is_whole && repairs && (pack->has_damaged_header || pack->is_of_version_1) &&
      pack->write(path)) {
    findings.repairs += pack->has_damaged_header ? 1 : 0;
  } else if (!is_whole || pack->has_damaged_header) {
    findings.damage.push_back(
        damage(path, fmt::format("the packed files of job {} are damaged", job_.value)));
  }
}

JobFilesCheck::Findings JobFilesCheck::run(bool repairs) const {
  Findings findings;
  check_pack(repairs, findings);
  std::vector<const Replica*> sound;
  std::vector<const Replica*> damaged;
  for (const Replica& replica : replicas_) {
    const Outputs outputs = check_replica(replica, findings);
    if (outputs != Outputs::none) (outputs == Outputs::sound ? sound : damaged).push_back(&replica);
    findings.sound_results += outputs == Outputs::sound && replica.is_result ? 1 : 0;
  }
  for (const Replica* const replica : damaged) {
    const auto twin = std::ranges::find(sound, replica->digest, &Replica::digest);
    if (repairs && replica->digest && twin != sound.end() && copy_outputs(**twin, *replica)) {
      ++findings.repairs;
      continue;
    }
    findings.damage.push_back(
        damage(replica->files.place() + (replica->files.is_packed() ? "" : "/outputs"),
               fmt::format("the outputs of replica {} of job {} are missing or changed",
                           replica->id.value, job_.value)));
  }
  if (const auto kept = verify_bundle(state_, job_); !kept) findings.damage.push_back(kept.error());
  // A backup lacks the file.
  if (const auto read =
          with_environment_ ? read_environment(state_, *with_environment_) : Variables();
      !read && read.error().code == core::ErrorCode::corrupt) {
    findings.damage.push_back(damage_in(
        state_.environment(job_), read.error().message,
        fmt::format("run 'nexa job purge {}', and submit it again if needed", job_.value)));
  }
  for (const core::JobInput& input : needed_inputs_) {
    if (!input.sha256) continue;
    const std::string path = path_of_input(state_, *input.sha256);
    if (::access(path.c_str(), F_OK) == 0) continue;
    findings.damage.push_back(damage_in(
        path, fmt::format("the input '{}' of job {} is missing or changed", input.name, job_.value),
        "submit a job with the same input, which stores it again"));
  }
  return findings;
}

}  // namespace nexa::daemon
