#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/store/state_folder.hpp"

namespace nexa::daemon {

/// What a backup takes whole from a state directory. It also has the event log, the ledger and the
/// checkpoints. The rest is rebuilt, or transferred again.
inline constexpr std::array backup_entries{"snapshot", "history.db",   "history.db-journal",
                                           "keys",     "cache",        "jobs",
                                           "packed",   "attestations", "checks"};

/// Verifies the checksums of a backup, and returns their number: zero for any other state
/// directory. Errors: `corrupt`.
core::Result<std::uint64_t> verify_backup(const std::string& directory);

/// Copies a backup, or a plain copy of a state directory, into a state directory that is missing or
/// empty. Returns what an operator should review. Errors: `conflict` if it is not empty;
/// `not_found` if `backup` is none; those of `verify_backup` and `StateStore::open`.
core::Result<std::vector<std::string>> restore_backup(const std::string& backup,
                                                      const std::string& state);

/// What may have changed between the backup and its restore, in lines for an operator.
std::vector<std::string> review_after_restore(const Cluster& cluster, core::Time now);

/// How many job IDs a restore skips: all up to `last_known`, which a `HighWaterMark` has recorded,
/// and more than a host without a mark is likely to have issued since the backup.
std::uint32_t job_ids_to_skip(const Cluster& cluster, core::Time now, std::uint32_t last_known);

/// Deletes the directories of replicas that had not ended when the backup was begun.
void delete_lost_replicas(const StateFolder& state, const Cluster& cluster);

}  // namespace nexa::daemon
