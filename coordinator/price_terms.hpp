#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "core/ids.hpp"
#include "core/request.hpp"
#include "core/time.hpp"
#include "ledger/contracts/credit_rules.hpp"
#include "ledger/contracts/job_terms.hpp"
#include "ledger/payment.hpp"

namespace nexa::coordinator {

/// What the price of a job depends on. All of it is known when the job is submitted.
struct PricedJob {
  core::JobId id;
  core::Request request;
  std::uint64_t cores_held = 0;  ///< at most; more than it asks for if it takes whole nodes
  core::Duration time_limit{};   ///< of one replica
  core::TierMask tiers = 0;      ///< where replicas may run, as price policies number tiers
  std::uint32_t max_replicas = 1;
  bool vests_by_word = true;      ///< see `ledger::VestingRules::by_word`
  bool nodes_set_prices = false;  ///< the rule set is `lottery`
};

/// The terms of a job, for nexad and the simulator alike. The caller adds who pays: user, purses
/// and bounties. Terms that cannot be quoted have no arbitration reserve, and fail when submitted.
ledger::JobTerms price_terms(const PricedJob& job, const ledger::CreditRules& rules,
                             std::shared_ptr<const ledger::PricePolicy> price,
                             std::shared_ptr<ledger::RewardPolicy> reward);

/// What the price policy charges for one core hour on a tier.
core::Credits rate_of(const ledger::PricePolicy& price, core::TierId tier);

/// The prices per core hour that the nodes of a tier may set.
class PriceRange {
 public:
  PriceRange(const ledger::CreditRules& rules, core::Credits rate);

  [[nodiscard]] core::Credits highest() const { return highest_; }
  [[nodiscard]] core::Credits lowest() const { return lowest_; }
  /// The price by which a node is matched: its own, or the rate if it has none (zero).
  [[nodiscard]] core::Credits listed(core::Credits own) const;
  /// `ledger::ReplicaReport::price_ppm` of a node with this listed price, for a job with this cap.
  [[nodiscard]] std::uint32_t paid_ppm(core::Credits listed, core::Credits cap = {}) const;

 private:
  core::Credits rate_;
  core::Credits lowest_;
  core::Credits highest_;
};

/// A node of a replica that spans several.
struct NodePart {
  core::NodeId node;
  core::OwnerId owner;
  std::uint32_t slots = 0;
};

/// One for each owner but that of the first node. None beyond `ledger::most_partners`.
std::vector<ledger::Partner> partners_of(std::span<const NodePart> parts);

}  // namespace nexa::coordinator
