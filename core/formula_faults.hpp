#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "core/expression.hpp"

namespace nexa::core {

enum class FormulaFault : std::uint8_t { undefined, infinite, negative, capped };

/// The values of a formula that its policy has replaced. Hosts report them; no decision reads them.
class FormulaFaults {
 public:
  struct Tally {
    std::uint64_t count = 0;
    std::string example;  ///< the inputs of the first: `speed = 1, price = 0`
  };

  /// `values` belong to `names`.
  void add(FormulaFault fault, const Expression& formula, std::span<const std::string_view> names,
           std::span<const double> values);
  [[nodiscard]] const Tally& of(FormulaFault fault) const {
    return tallies_[static_cast<std::size_t>(fault)];
  }
  [[nodiscard]] const std::string& formula() const { return formula_; }

 private:
  std::string formula_;
  std::array<Tally, 4> tallies_{};
};

}  // namespace nexa::core
