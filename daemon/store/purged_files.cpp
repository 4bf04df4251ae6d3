#include "daemon/store/purged_files.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "base/crypto/sha256.hpp"
#include "base/os/posix_file.hpp"
#include "base/os/read_file.hpp"
#include "base/os/storage.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/store/environment_files.hpp"
#include "daemon/store/replica_files.hpp"
#include "protocol/replica_task.hpp"
#include "validator/agreement.hpp"
#include "verify/attest/dsse.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

Result<void> delete_tree(const std::string& path) {
  std::error_code error;
  std::filesystem::remove_all(path, error);
  if (error) return base::system_error("delete", path, error.value());
  return {};
}

constexpr const char* bundle_digest_suffix = ".sha256";

std::string bundle_of(const StateFolder& state, core::JobId job) {
  return state.attestations() + '/' + std::to_string(job.value) + ".jsonl";
}

Result<void> delete_pack(const StateFolder& state, core::JobId job) {
  const std::string pack = state.pack(job);
  if (auto done = delete_tree(pack + ".new"); !done) return done;
  return delete_tree(pack);
}

/// Adds the envelopes in a job's directory to its bundle, one per line.
Result<void> keep_attestations(const StateFolder& state, const JobRecord& job) {
  const std::string path = bundle_of(state, job.id);
  auto known = base::read_file(path, validator::max_results * verify::most_envelope_bytes);
  if (!known && known.error().code != core::ErrorCode::not_found) return known.error();
  std::string bundle = known ? std::move(*known) : "";
  const std::size_t before = bundle.size();
  for (const ReplicaRecord& replica : job.replicas) {
    const ReplicaFiles files(state, {job.id, replica.replica, replica.attempt});
    const auto text = files.read("reveal.json", 2 * verify::most_envelope_bytes);
    if (!text && text.error().code == core::ErrorCode::io) return text.error();
    const auto reveal =
        text ? protocol::parse_replica_reveal(text->value_or(""), "reveal.json") : text.error();
    if (!reveal || bundle.find(reveal->envelope) != std::string::npos) continue;
    bundle += reveal->envelope;
    if (!bundle.ends_with('\n')) bundle += '\n';
  }
  if (bundle.size() == before) return {};
  if (auto made = base::make_folder(state.attestations()); !made) return made;
  auto done = delete_tree(path + bundle_digest_suffix);
  if (done) done = base::replace_file(base::posix_storage(), path, bundle);
  // Users read the bundle, so its digest lies beside it.
  if (done)
    done = worker::write_record(path + bundle_digest_suffix, core::to_hex(base::sha256(bundle)));
  return done;
}

Result<void> delete_inputs(const StateFolder& state, const JobRecord& job,
                           const NeededFiles& needed, const Calendar& calendar) {
  core::Time last_use = job.decided->time;
  for (const ReplicaRecord& replica : job.replicas) {
    last_use = std::max(last_use, replica.left.value_or(last_use));
  }
  for (const core::JobInput& input : job.description.inputs) {
    if (!input.sha256 || needed.has_input(*input.sha256)) continue;
    const std::string path = path_of_input(state, *input.sha256);
    // A later use or upload is for another job, which may be about to be submitted.
    if (time_of_change(path) > calendar.date_of(last_use) + core::seconds(1)) continue;
    if (auto done = delete_tree(path); !done) return done;
  }
  return {};
}

}  // namespace

std::string path_of_input(const StateFolder& state, const core::Digest& digest) {
  const std::string hex = core::to_hex(digest);
  return state.cache() + '/' + hex.substr(0, 2) + '/' + hex.substr(2);
}

core::Time time_of_change(const std::string& path) {
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0) return core::never;
  return core::at_seconds(status.st_mtim.tv_sec) + core::Duration{status.st_mtim.tv_nsec / 1000};
}

std::vector<std::string> entries_of_directory(const std::string& path) {
  std::vector<std::string> entries;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(path, error), end; !error && entry != end;
       entry.increment(error)) {
    entries.push_back(entry->path().string());
  }
  return entries;
}

Result<void> delete_purged_files(const StateFolder& state, const JobRecord& job,
                                 const NeededFiles& needed, const Calendar& calendar) {
  if (!job.purged || job.has_open_replica()) return {};
  if (job.purged->inputs) {
    if (auto done = delete_inputs(state, job, needed, calendar); !done) return done;
  }
  const bool outputs = job.purged->outputs && !needed.has_outputs_of(job.id);
  std::vector<const char*> names{"/task.json"};  // it has the values of the environment
  if (outputs) names.push_back("/outputs");
  if (job.purged->logs) names.insert(names.end(), {"/stdout", "/stderr", "/log.json"});
  for (const std::string& replica : entries_of_directory(state.job(job.id))) {
    for (const char* const name : names) {
      if (auto done = delete_tree(replica + name); !done) return done;
    }
  }
  if (!outputs || !job.purged->logs) return purge_pack(state, job.id, outputs, job.purged->logs);
  // Only now, because the disk may have been full.
  if (auto kept = keep_attestations(state, job); !kept) return kept;
  if (auto done = delete_pack(state, job.id); !done) return done;
  return delete_tree(state.job(job.id));
}

Result<void> delete_purged_environment(const StateFolder& state, const Cluster& cluster,
                                       const JobRecord& job) {
  if (!job.purged || !job.purged->outputs) return {};
  // Only a user's purge includes the inputs. The retention limits wait for disputes and audits.
  const bool may_be_needed = cluster.may_run_again(job) || cluster.paged_jobs().contains(job.id);
  return may_be_needed && !job.purged->inputs ? Result<void>() : delete_environment(state, job.id);
}

Result<void> delete_files_of_job(const StateFolder& state, core::JobId job) {
  auto done = delete_environment(state, job);
  if (done) done = delete_pack(state, job);
  if (done) done = delete_tree(state.job(job));
  if (done) done = delete_tree(bundle_of(state, job) + bundle_digest_suffix);
  return done ? delete_tree(bundle_of(state, job)) : done;
}

Result<void> verify_bundle(const StateFolder& state, core::JobId job) {
  const std::string path = bundle_of(state, job);
  const auto expected = base::read_file(path + bundle_digest_suffix, 4096);
  if (!expected || *expected == core::to_hex(base::sha256_file(path).value_or({}))) return {};
  return damage_in(path, "the file is missing, or does not match the digest beside it",
                   "restore both from a backup, or delete both");
}

core::Error purged_error(const JobRecord& job, std::string_view what) {
  const std::string id = std::to_string(job.id.value);
  const std::string& by = job.purged->by;
  return core::make_error(
      core::ErrorCode::conflict,
      "the " + std::string(what) + " of job " + id + " were purged by " +
          (by.empty() ? "the cluster's retention limits" : by),
      "'nexa job verdict " + id + "' still shows its verdict, digest and ledger entries");
}

}  // namespace nexa::daemon
