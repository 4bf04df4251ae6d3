#pragma once

#include <string>

#include <span>
#include "base/yaml/codec.hpp"
#include "formats/config/by_tier.hpp"
#include "ledger/contracts/credit_rules.hpp"

namespace nexa::formats {

/// `credits` of a scenario: how jobs are paid for. The policies are known to exist, with these
/// parameters.
struct CreditSource : ledger::CreditRules {
  std::string price = "flat_per_tier";
  std::string reward = "as_priced";
  ByTier<core::Credits> rates{};  ///< until `apply_rates`

  friend bool operator==(const CreditSource&, const CreditSource&) = default;
};

/// The price policy under which jobs cost nothing.
inline constexpr const char* free_price = "flat_per_tier:rates=0/0/0";

base::Codec<CreditSource> credits_codec();

/// Moves `rates` into the text of the price policy, which has them in the order of `tiers`.
void apply_rates(CreditSource& credits, std::span<const std::string> tiers,
                 base::Diagnostics& diagnostics);

}  // namespace nexa::formats
