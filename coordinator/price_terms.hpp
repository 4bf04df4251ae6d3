#pragma once

#include <cstdint>
#include <memory>

#include "core/ids.hpp"
#include "core/request.hpp"
#include "core/time.hpp"
#include "ledger/credit_rules.hpp"
#include "ledger/job_terms.hpp"

namespace nexa::coordinator {

/// What the price of a job depends on. All of it is known when the job is submitted.
struct PricedJob {
  core::JobId id;
  core::Request request;
  std::uint64_t cores_held = 0;  ///< at most; more than it asks for if it takes whole nodes
  core::Duration time_limit{};   ///< of one replica
  core::TierMask tiers = 0;      ///< where replicas may run, as price policies number tiers
  std::uint32_t max_replicas = 1;
  bool vests_by_word = true;  ///< see `ledger::VestingRules::by_word`
};

/// The terms of a job, for nexad and the simulator alike. The caller adds who pays: user, purses
/// and bounties. Terms that cannot be quoted have no arbitration reserve, and fail when submitted.
ledger::JobTerms price_terms(const PricedJob& job, const ledger::CreditRules& rules,
                             std::shared_ptr<const ledger::PricePolicy> price,
                             std::shared_ptr<ledger::RewardPolicy> reward);

}  // namespace nexa::coordinator
