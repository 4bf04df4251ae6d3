#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>

#include "daemon/state/billing_record.hpp"
#include "daemon/state/cluster_fact.hpp"
#include "daemon/state/node_record.hpp"
#include "daemon/state/treasury.hpp"
#include "formats/config/cluster_file.hpp"
#include "ledger/policy.hpp"

namespace nexa::daemon {

/// Charges the jobs of Slurm's accounting to their accounts, and pays the owners of their nodes.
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

  /// Books the jobs that are new. Errors: `conflict` if billing is off; `refused`.
  core::Result<void> apply(const SlurmJobsBilled& fact, const formats::ClusterFile& setup,
                           std::span<const NodeRecord> nodes, Treasury& treasury, core::Time now);
  core::Result<void> apply(const AccountRestricted& fact);
  /// Pays off as much of an account's debt as its balance covers.
  core::Result<void> repay_debt(const std::string& account, Treasury& treasury, core::Time now);

 private:
  core::Result<void> bill(const SlurmUsage& job, const formats::ClusterFile& setup,
                          std::span<const NodeRecord> nodes, Treasury& treasury, core::Time now);
};

/// With billing, replicas are charged as the Slurm jobs that they are, and not a second time.
std::shared_ptr<const ledger::PricePolicy> price_policy_of(const formats::ClusterFile& setup);

}  // namespace nexa::daemon
