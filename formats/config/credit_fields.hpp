#pragma once

#include <string>

#include "base/yaml/codec.hpp"
#include "ledger/contracts/credit_rules.hpp"

namespace nexa::formats {

/// `credits` of a scenario: how jobs are paid for. The policies are known to exist, with these
/// parameters.
struct CreditSource : ledger::CreditRules {
  std::string price = "flat_per_tier";
  std::string reward = "as_priced";

  friend bool operator==(const CreditSource&, const CreditSource&) = default;
};

/// The price policy under which jobs cost nothing.
inline constexpr const char* free_price = "flat_per_tier:rates=0/0/0";

base::Codec<CreditSource> credits_codec();

}  // namespace nexa::formats
