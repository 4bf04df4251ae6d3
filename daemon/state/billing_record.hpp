#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "core/credits.hpp"

// What a cluster records about the jobs of Slurm that it bills.

namespace nexa::daemon {

/// One run of a job, as sacct reports it. A requeued job has several.
struct SlurmUsage {
  std::uint32_t id = 0;
  std::int64_t start_s = 0;  ///< since the Unix epoch
  std::int64_t end_s = 0;
  std::uint32_t seconds = 0;  ///< without the time that it was suspended
  std::string account{};      ///< empty: none
  std::string user{};
  std::string nodes{};  ///< a host list
  std::uint32_t cpus = 0;
  std::uint32_t gpus = 0;
  std::uint64_t memory_mib = 0;
  bool node_failed = false;
};

struct BilledAccount {
  std::string slurm_account;  ///< empty for a user's own account
  core::Credits debt;
  std::set<std::string> users;  ///< who has run jobs on it, and so may see its statement
  std::string restriction;      ///< see `AccountRestricted`
  std::string previous_limit;
};

/// The ledger account of a user's name, or of `org:NAME`.
inline std::string account_of_holder(const std::string& holder) {
  return holder.starts_with("org:") ? holder : "user:" + holder;
}

}  // namespace nexa::daemon
