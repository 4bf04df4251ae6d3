#pragma once

#include <algorithm>
#include <cstdint>

#include "core/credits.hpp"
#include "core/time.hpp"
#include "ledger/contracts/job_terms.hpp"

namespace nexa::ledger {

enum class PaysFor : std::uint8_t { work, time };

/// What holds for the money of all jobs of a cluster, but for prices and rewards.
struct CreditRules {
  std::uint32_t fee = 250;  ///< the platform's part of each charge, in basis points
  /// What is set aside for arbitration, in highest prices of a replica.
  std::uint32_t arbitration_copies = 2;
  RefundRules refunds;
  core::Duration dispute_window{};  ///< rewards vest not before
  core::Duration longest_vesting = core::seconds(std::int64_t{30} * 86'400);  ///< nor after
  std::uint32_t slash = basis_points;  ///< of a node's stake, that a conviction takes
  core::Credits stake_per_replica{};   ///< locked from start to verdict
  core::Credits bond{};                ///< of who disputes a verdict
  core::Duration dispute_timeout = core::seconds(std::int64_t{7} * 86'400);
  StreamMode stream = StreamMode::none;
  core::Duration stream_grace = core::seconds(1);

  // Under the rule set `lottery`.
  PaysFor pays_for = PaysFor::work;
  /// The share of its work that a result of a nondeterministic job earns, in basis points.
  std::uint32_t unverified = basis_points / 2;
  /// The bounds of a node's own price, in basis points of its tier's rate.
  std::uint32_t lowest_price = basis_points / 10;
  std::uint32_t highest_price = basis_points;

  friend bool operator==(const CreditRules&, const CreditRules&) = default;

  /// For how long a verdict can be revised: until its rewards have vested in any case.
  [[nodiscard]] core::Duration longest_revision() const {
    return std::max(longest_vesting, dispute_window);
  }
};

}  // namespace nexa::ledger
