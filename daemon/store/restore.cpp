#include "daemon/store/restore.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <filesystem>
#include <system_error>

#include "base/crypto/sha256.hpp"
#include "base/os/read_file.hpp"
#include "base/tree/checksum_list.hpp"
#include "base/tree/live_copy.hpp"
#include "core/bytes/hex.hpp"
#include "daemon/store/purged_files.hpp"
#include "daemon/store/state_identity.hpp"
#include "daemon/store/state_store.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

Result<void> copy_backup(const std::string& backup, const StateFolder& state) {
  // With a snapshot or a ledger but no event log, nexad refuses to start. So the log comes last.
  auto done = base::replace_file(base::posix_storage(), state.identity(), identity_of_backup);
  base::CopiedFiles count;
  const auto copy = [&](const std::string& name, const std::string& suffix = {}) {
    if (!done) return;
    std::error_code missing;  // then the path is empty, and nothing is copied
    done = base::copy_live_tree(std::filesystem::canonical(backup + '/' + name, missing),
                                state.path() + '/' + name + suffix, count);
  };
  for (const char* const name : {"ledger.jsonl", "checkpoint", "signed", "log"}) copy(name);
  for (const char* const name : backup_entries) copy(name);
  copy("environments");  // only a plain copy has them
  copy("facts.jsonl", ".new");
  if (done) done = base::sync_file_system(state.path());
  if (done) done = base::posix_storage().rename(state.facts() + ".new", state.facts());
  return done ? base::posix_storage().sync_folder_of(state.facts()) : done;
}

void add_list(std::vector<std::string>& lines, const std::string& advice,
              const std::vector<std::string>& items) {
  if (items.empty()) return;
  lines.push_back(advice);
  for (const std::string& item : items) lines.push_back("  " + item);
}

Result<std::vector<std::string>> restore_into(const std::string& backup, const StateFolder& state) {
  if (auto done = copy_backup(backup, state); !done) return done.error();
  const auto store = StateStore::open(base::posix_storage(), state, {});
  if (!store) return store.error();
  const Cluster* const cluster = (*store)->cluster();
  if (cluster == nullptr) {
    return core::make_error(core::ErrorCode::corrupt, "the event log of '" + backup + "' is empty");
  }
  // A token that seems to have expired since may still work until the clock is confirmed.
  return review_after_restore(*cluster, cluster->time());
}

}  // namespace

Result<std::uint64_t> verify_backup(const std::string& directory) {
  const std::string sums = directory + "/SHA256SUMS";
  const auto identity = base::read_file(directory + "/identity", 4096);
  std::error_code ignored;
  const bool has_checksums =
      identity ? identity->starts_with(identity_of_backup) && *identity != identity_of_backup
               : std::filesystem::exists(sums, ignored);
  if (!has_checksums) return std::uint64_t{0};
  const std::string list = base::read_file(sums, std::size_t{1} << 32).value_or("");
  const std::string expected =
      fmt::format("{}{}\n", identity_of_backup, core::to_hex(base::sha256(list)));
  const auto files = identity.value_or("") == expected
                         ? base::verify_checksums(directory, list)
                         : core::make_error(core::ErrorCode::corrupt,
                                            "this file or 'identity' is missing or changed", {},
                                            {.file = sums, .line = 0, .column = 0});
  if (files) return files;
  core::Error error = files.error();
  error.hint =
      "the backup is damaged: use another one; to restore what is left of it, delete its files "
      "SHA256SUMS and identity";
  return error;
}

Result<std::vector<std::string>> restore_backup(const std::string& backup,
                                                const std::string& state) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(backup + "/facts.jsonl", error)) {
    return core::make_error(
        core::ErrorCode::not_found,
        "'" + backup + "' is no complete backup: cannot read its facts.jsonl",
        "name a directory that 'nexa backup' has written, and that this user can read");
  }
  const std::vector<std::string> present = entries_of_directory(state);
  if (std::any_of(present.begin(), present.end(),
                  [](const std::string& path) { return !path.ends_with("/lost+found"); })) {
    return core::make_error(core::ErrorCode::conflict,
                            "the state directory '" + state + "' is not empty",
                            "stop nexad and any standby, and move the old files away");
  }
  if (const auto sound = verify_backup(backup); !sound) return sound.error();
  const auto folder = StateFolder::open(state);
  if (!folder) return folder.error();
  auto review = restore_into(backup, *folder);
  if (review) return review;
  for (const std::string& path : entries_of_directory(state)) {
    if (!path.ends_with("/lost+found")) std::filesystem::remove_all(path, error);
  }
  return review;
}

std::vector<std::string> review_after_restore(const Cluster& cluster, core::Time now) {
  const std::time_t taken =
      cluster.calendar().date_of(cluster.time()).time_since_epoch() / core::seconds(1);
  std::vector<std::string> lines{fmt::format(
      "The state is that of {:%F %T} UTC. Later jobs, transfers and tokens are lost, and "
      "agents that joined later must join again.",
      fmt::gmtime(taken))};
  std::vector<std::string> tokens;
  for (const auto& [id, token] : cluster.tokens()) {
    if (token.revoked || token.is_session || token.expires <= now) continue;
    tokens.push_back(fmt::format("{} of {}, scope {}", id, token.user,
                                 token_scope_names.at(static_cast<std::size_t>(token.scope))));
  }
  add_list(lines,
           "These tokens are suspended. Revoke again any that was revoked later (nexa token "
           "revoke):",
           tokens);
  std::vector<std::string> working;
  std::vector<std::string> barred;
  std::vector<std::string> agents;
  for (const NodeRecord& node : cluster.nodes()) {
    if (node.removed) continue;
    if (node.agent) agents.push_back(node.node.name + " of " + node.node.owner);
    (node.quarantine || node.drained ? barred : working).push_back(node.node.name);
  }
  add_list(
      lines,
      "These agents are suspended. Revoke again any that was revoked later (nexa node revoke):",
      agents);
  if (!tokens.empty() || !agents.empty())
    lines.emplace_back("Then let the others work again: nexa cluster restore --confirm");
  add_list(lines,
           "These nodes take replicas. Drain again any that was found faulty or drained later "
           "(nexa node drain):",
           working);
  add_list(lines,
           "These nodes are drained or quarantined, even if they were restored later:", barred);
  if (cluster.setup().slurm) {
    lines.emplace_back(
        "Later jobs of 'sbatch --nexa-redundancy' wait in Slurm for a day (BeginTime), and then "
        "start again. "
        "To start one now: scontrol update JobId=ID StartTime=now");
  }
  if (!cluster.billing().accounts.empty()) {
    lines.emplace_back(
        "Billing books the Slurm jobs since then again. Check the limits of accounts that it has "
        "held or released since: 'sacctmgr show associations "
        "format=Account,GrpJobs,GrpTRESRunMins'.");
  }
  lines.emplace_back(
      "If you archive the event log, keep the old archive, and use a new directory.");
  lines.emplace_back(
      "A witness that has cosigned a later checkpoint of the ledger will refuse this ledger.");
  return lines;
}

std::uint32_t job_ids_to_skip(const Cluster& cluster, core::Time now, std::uint32_t last_known) {
  constexpr std::int64_t fewest = 1'000'000;
  constexpr std::int64_t jobs_per_second = 10;
  const std::int64_t last = cluster.job_ids().last;
  const std::int64_t known = std::max<std::int64_t>(last_known - last, 0);
  const std::int64_t lost_seconds = (now - cluster.time()) / core::seconds(1);
  const std::int64_t left = validator::checks::first_check_id - last - known;
  const std::int64_t guess = std::max(jobs_per_second * lost_seconds - known, std::int64_t{0});
  return static_cast<std::uint32_t>(known + std::min(fewest + guess, left / 16 + 1));
}

void delete_lost_replicas(const StateFolder& state, const Cluster& cluster) {
  for (const auto& [id, job] : cluster.jobs()) {
    for (const std::string& path : entries_of_directory(state.job(id))) {
      const std::string_view name = std::string_view(path).substr(path.rfind('/') + 1);
      core::ReplicaId replica;
      const auto read = std::from_chars(name.data(), name.data() + name.size(), replica.value);
      std::error_code ignored;
      const ReplicaRecord* const known = job.find(replica);
      if (read.ec == std::errc{} && (known == nullptr || known->phase == ReplicaPhase::on_node)) {
        std::filesystem::remove_all(path, ignored);
      }
    }
  }
}

}  // namespace nexa::daemon
