#pragma once

#include <string>

#include "io/yaml/codec.hpp"
#include "ledger/credit_rules.hpp"

namespace nexa::io {

/// `credits` of a scenario: how jobs are paid for. The policies are known to exist, with these
/// parameters.
struct CreditSource : ledger::CreditRules {
  std::string price = "flat_per_tier";
  std::string reward = "as_priced";

  friend bool operator==(const CreditSource&, const CreditSource&) = default;
};

/// The price policy under which jobs cost nothing.
inline constexpr const char* free_price = "flat_per_tier:rates=0/0/0";

Codec<CreditSource> credits_codec();

}  // namespace nexa::io
