#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "core/credits.hpp"
#include "core/time.hpp"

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

struct BillingState {
  /// How long after its end a job may appear in Slurm's accounting and still be booked.
  static constexpr core::Duration longest_delay = core::seconds(std::int64_t{2} * 86'400);

  core::Time since{};  ///< jobs that ended earlier are free; zero: billing has not begun
  core::Time until{};
  std::map<std::pair<std::uint32_t, std::int64_t>, std::int64_t> booked;  ///< ID and start: end
  std::map<std::string, BilledAccount> accounts;  ///< by their names in the ledger

  /// Jobs that ended before this are no longer remembered, and are not booked.
  [[nodiscard]] std::int64_t horizon_s() const {
    return std::max(since, until - longest_delay).time_since_epoch() / core::seconds(1);
  }
  [[nodiscard]] bool is_new(const SlurmUsage& job) const {
    return job.end_s >= horizon_s() && !booked.contains({job.id, job.start_s});
  }
};

/// The ledger account of a user's name, or of `org:NAME`.
inline std::string account_of_holder(const std::string& holder) {
  return holder.starts_with("org:") ? holder : "user:" + holder;
}

}  // namespace nexa::daemon
