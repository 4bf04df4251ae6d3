#include "core/formula_faults.hpp"

#include <charconv>

namespace nexa::core {

void FormulaFaults::add(FormulaFault fault, const Expression& formula,
                        std::span<const std::string_view> names, std::span<const double> values) {
  Tally& tally = tallies_[static_cast<std::size_t>(fault)];
  if (tally.count++ != 0) return;
  formula_ = formula.text();
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!formula.uses(i)) continue;
    std::array<char, 32> digits{};
    const auto written = std::to_chars(digits.data(), digits.data() + digits.size(), values[i],
                                       std::chars_format::general, 4);
    tally.example += (tally.example.empty() ? "" : ", ") + std::string(names[i]) + " = " +
                     std::string(digits.data(), written.ptr);
  }
}

}  // namespace nexa::core
