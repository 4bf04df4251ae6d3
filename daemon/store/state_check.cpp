#include "daemon/store/state_check.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <utility>

#include "base/crypto/key_file.hpp"
#include "base/os/read_only_storage.hpp"
#include "base/text/words.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/store/job_files_check.hpp"
#include "daemon/store/purged_files.hpp"
#include "daemon/store/restore.hpp"
#include "daemon/store/state_identity.hpp"
#include "daemon/store/state_store.hpp"
#include "daemon/store/stored_parts.hpp"
#include "isolation/sandbox/oci_image.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

/// Gives an error of the stored files the remedy for the file that it names.
core::Error with_remedy(core::Error error, const StateFolder& state) {
  if (error.code != core::ErrorCode::corrupt) return error;
  const std::string& file = error.where.file;
  if (file == state.facts()) error.hint = remedy_for(StoredPart::event_log);
  if (file == state.ledger()) error.hint = remedy_for(StoredPart::ledger);
  if (file == state.snapshot() || file == state.history())
    error.hint = remedy_for(StoredPart::history);
  return error;
}

void check_history(const StateFolder& state, const Cluster& whole, const StateStore& store,
                   StateReport& report) {
  const Cluster& cluster = *store.cluster();
  std::uint64_t sound = 0;
  std::vector<core::Error> faults;
  const JobIds& ids = cluster.job_ids();
  for (core::JobId id{ids.at_least(1)}; id < ids.next(); id.value = ids.at_least(id.value + 1)) {
    if (cluster.jobs().contains(id)) continue;
    const auto stored = store.history().read(id);
    if (!stored) {
      faults.push_back(stored.error());
    } else if (*stored) {
      ++sound;
    } else if (whole.find(id) != nullptr) {
      faults.push_back(damage_in(state.history(), fmt::format("job {} is missing", id.value), {}));
    }
  }
  if (faults.empty()) return report.checked.push_back(fmt::format("history: {} jobs", sound));
  if (faults.size() > 1) faults[0].message += fmt::format(", and {} more jobs", faults.size() - 1);
  report.damage.push_back(with_remedy(std::move(faults[0]), state));
}

void check_snapshot(const StateFolder& state, const Cluster& whole, StateReport& report) {
  if (!std::filesystem::exists(state.snapshot())) {
    report.checked.emplace_back("snapshot: none yet; the next start replays all events");
    return;
  }
  const auto store = StateStore::open(base::read_only_storage(), state, {.read_only = true});
  // Only a writer can roll back SQLite's journal.
  if (!store && store.error().where.file == state.history() &&
      std::filesystem::exists(state.history() + "-journal")) {
    report.checked.emplace_back("snapshot: skipped; the next start rolls back a history commit");
    return;
  }
  if (!store) return report.damage.push_back(with_remedy(store.error(), state));
  if (std::optional<core::Error> fault = (*store)->snapshot_fault()) {
    fault->hint = "the next start of nexad rebuilds the derived files from the event log";
    if (fault->where.file == state.facts()) fault = with_remedy(*fault, state);
    return report.damage.push_back(std::move(*fault));
  }
  report.checked.push_back(
      fmt::format("snapshot: {} live jobs, {} later events",
                  (*store)->cluster()->jobs().size() + (*store)->cluster()->paged_jobs().size(),
                  (*store)->events_to_replay()));
  check_history(state, whole, **store, report);
}

/// Archiving removes the oldest segments, so none is left before one that is missing.
void check_for_gap(const StateFolder& state, const std::string& missing, StateReport& report) {
  const std::string start = state.path() + "/log/facts-";
  for (const std::string& path : entries_of_directory(state.path() + "/log")) {
    if (!path.starts_with(start) || path >= missing) continue;
    return report.damage.push_back(
        damage_in(missing, "this segment of the event log is missing, but earlier ones are present",
                  "copy or link all files of the archive into that directory, uncompressed"));
  }
}

/// A nexad that runs beside this may have packed or purged the job since its record was read.
void confirm_damage(const StateFolder& state,
                    std::map<core::JobId, std::vector<core::Error>>& jobs) {
  for (std::size_t before = 0; !jobs.empty() && jobs.size() != before;) {
    before = jobs.size();
    const auto store = StateStore::open(base::read_only_storage(), state, {.read_only = true});
    if (!store || (*store)->cluster() == nullptr) return;
    const Cluster& cluster = *(*store)->cluster();
    std::erase_if(jobs, [&](const auto& one) {
      const JobRecord* const job = cluster.find(one.first);
      return job == nullptr ? !cluster.job_ids().contains(one.first)
                            : JobFilesCheck(state, cluster, *job).run(false).damage.empty();
    });
  }
}

void check_jobs(const StateFolder& state, const Cluster& cluster, StateReport& report) {
  std::uint64_t sound = 0;
  std::uint64_t unsealed = 0;
  std::map<core::JobId, std::vector<core::Error>> damaged;
  cluster.for_each_job([&](const JobRecord& job) {
    JobFilesCheck::Findings found = JobFilesCheck(state, cluster, job).run(false);
    if (!found.damage.empty()) damaged[job.id] = std::move(found.damage);
    sound += found.sound_results;
    unsealed += found.unsealed_replicas;
  });
  confirm_damage(state, damaged);
  for (const auto& [job, damage] : damaged) report.damage.append_range(damage);
  report.checked.push_back(fmt::format("results: {} replicas have their recorded digests", sound));
  if (unsealed > 0) report.unknown.push_back("the logs of " + base::counted(unsealed, "replica"));
}

/// The checksums of what a replay does not read.
void check_parts(const StateFolder& state, const StoredEnds& ends, StateReport& report) {
  const auto verify = [&](StoredPart part) {
    PartFindings found = verify_part(state, part, ends);
    for (core::Error& error : found.damage) {
      const auto is_known = [&](const core::Error& known) {
        return known.where.file == error.where.file;
      };
      if (std::ranges::none_of(report.damage, is_known)) report.damage.push_back(std::move(error));
    }
    return found;
  };
  if (const auto events = verify({StoredPart::event_log}).without_checksum; events > 0)
    report.unknown.push_back(base::counted(events, "event"));
  for (const auto kind :
       {StoredPart::ledger, StoredPart::keys, StoredPart::marks, StoredPart::staged})
    verify({kind});
  // Only a writer can roll back SQLite's journal.
  if (std::filesystem::exists(state.history() + "-journal") ||
      verify({StoredPart::history}).without_checksum > 0)
    report.unknown.emplace_back("the indexes of history.db");
  if (verify({StoredPart::lists}).without_checksum > 0) report.unknown.emplace_back("lists.db");
  std::uint64_t inputs = 0;
  for (std::uint32_t part = 0; part < parts_of_inputs; ++part)
    inputs += verify({StoredPart::inputs, core::JobId{part}}).verified;
  report.checked.push_back(fmt::format("inputs: {} files have their digests", inputs));
  for (const std::string& image : entries_of_directory(state.images())) {
    if (isolation::is_image_intact(image)) continue;
    report.damage.push_back(damage_in(image, "a file of this container image has changed",
                                      "delete its file 'checksum', so that it is unpacked again"));
  }
  if (const auto files = verify({StoredPart::checks}).verified; files > 0)
    report.checked.push_back(fmt::format("checks: {} files have their checksums", files));
}

}  // namespace

Result<void> check_keys(const StateFolder& state, const Cluster& cluster) {
  const std::string keys = state.path() + "/keys";
  std::vector<std::string> files{keys + "/coordinator.key", keys + "/ledger.key"};
  for (const NodeRecord& node : cluster.nodes()) {
    // Slurm's nodes and agents keep their own.
    if (!cluster.setup().slurm && !node.agent) files.push_back(state.node_key_file(node.node.name));
  }
  std::vector<std::string> missing;
  for (const std::string& file : files) {
    const auto key = base::read_key_file(file);
    if (key) continue;
    if (core::Error error = key.error(); error.code != core::ErrorCode::not_found) {
      if (error.code != core::ErrorCode::io) {
        error.hint =
            "restore it from a backup, or move it away and run 'nexad --replace-lost-keys'";
      }
      return error;
    }
    missing.push_back(file.substr(keys.size() + 1));
  }
  if (missing.empty()) return {};
  const std::size_t count = missing.size();
  constexpr std::size_t most_named = 4;
  if (count > most_named) {
    missing.resize(most_named);
    missing.push_back(fmt::format("and {} more", count - most_named));
  }
  return damage_in(keys,
                   fmt::format("keys of this cluster are missing: {}", fmt::join(missing, ", ")),
                   "restore them from a backup; if they are lost for good, 'nexad "
                   "--replace-lost-keys' creates new ones, and results that the old node keys "
                   "signed can no longer be archived");
}

StateReport check_state(const std::string& path) {
  StateReport report;
  const auto state = StateFolder::existing(path);
  if (!state) return {.checked = {}, .damage = {state.error()}};
  const auto files = verify_backup(path);
  if (!files) return {.checked = {}, .damage = {files.error()}};
  if (*files > 0)
    report.checked.push_back(fmt::format("backup: {} files have their checksums", *files));
  auto whole = StateStore::open(base::read_only_storage(), *state,
                                {.read_only = true, .use_snapshot = false});
  const bool is_archived = !whole && whole.error().code == core::ErrorCode::not_found;
  if (is_archived) check_for_gap(*state, whole.error().where.file, report);
  if (is_archived) whole = StateStore::open(base::read_only_storage(), *state, {.read_only = true});
  if (!whole) return {.checked = {}, .damage = {with_remedy(whole.error(), *state)}};
  if ((*whole)->cluster() == nullptr) {
    report.damage.push_back(damage_in(state->facts(), "the event log is missing or empty",
                                      "check --state, or restore the file from a backup"));
    return report;
  }
  const Cluster& cluster = *(*whole)->cluster();
  const FactLog& log = (*whole)->log();
  report.checked.push_back(fmt::format(
      "event log: {} events replay identically{}{}{}",
      is_archived ? (*whole)->events_to_replay() : log.facts(),
      is_archived ? "; those before the snapshot are archived, and were not checked" : "",
      log.is_of_current_format() ? "" : "; the next start continues it in the current format",
      log.torn_bytes() == 0 ? "" : "; the next start truncates an unacknowledged last record"));
  const std::uint64_t stored = (*whole)->ledger().recovery().entries;
  report.checked.push_back(fmt::format(
      "ledger: {} match the event log{}",
      is_archived ? "the entries after the snapshot" : fmt::format("{} entries", stored),
      stored == cluster.entries()
          ? ""
          : fmt::format("; nexad will append {} more", cluster.entries() - stored)));

  if (*files == 0 && was_restored(*state))
    report.checked.emplace_back("identity: does not match; the next start counts as a restore");
  check_snapshot(*state, cluster, report);
  if (const auto keys = check_keys(*state, cluster); keys) {
    report.checked.emplace_back("keys: all present");
  } else {
    report.damage.push_back(keys.error());
  }
  check_jobs(*state, cluster, report);
  check_parts(*state, {log.facts(), (*whole)->ledger_at_start()}, report);
  return report;
}

}  // namespace nexa::daemon
