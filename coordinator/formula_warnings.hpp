#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ledger/policy_descriptor.hpp"
#include "scheduler/policy_set.hpp"

namespace nexa::coordinator {

inline constexpr std::array<std::string_view, 5> formula_kinds{"order", "filter", "score", "price",
                                                               "reward"};

/// A formula has given values that its policy had to replace.
struct FormulaWarning {
  std::string_view kind;  ///< of `formula_kinds`
  std::uint64_t count = 0;
  std::string text;  ///< names the formula, an example, and what was used instead
};

/// What the formulas among these policies have met so far. `price` and `reward` may be null.
std::vector<FormulaWarning> formula_warnings(const scheduler::PolicySet& policies,
                                             const ledger::PricePolicy* price,
                                             const ledger::RewardPolicy* reward);

}  // namespace nexa::coordinator
