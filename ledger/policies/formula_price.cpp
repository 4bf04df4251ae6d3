#include <algorithm>
#include <cmath>
#include <optional>

#include "core/formula.hpp"
#include "ledger/policy_descriptor.hpp"

namespace nexa::ledger {
namespace {

struct FormulaPrice {
  struct Names {
    static constexpr bool computes_credits = true;
    static constexpr auto all = core::FormulaConstants::names_after(
        "hours", "core_hours", "gpu_hours", "gib_hours", "tier");
  };
  struct Params : core::FormulaConstants {
    core::Formula<Names> value = core::Formula<Names>::of("core_hours");
    static constexpr auto fields() {
      return fields_after(core::field("value", &Params::value,
                                      "credits for a replica: a formula in parentheses over hours, "
                                      "core_hours, gpu_hours, gib_hours, tier, and a to f"));
    }
    [[nodiscard]] core::Result<void> check_as_a_whole() const {
      return check_constants(value, Params{}.value);
    }
  } params;

  Amount price(const PriceView& view, Factors factors) const {
    const auto hours = [](std::int64_t millionths) {
      return static_cast<double>(millionths) / 3.6e9;
    };
    const Usage& usage = view.usage;
    constexpr double most_credits = 1e9;
    const auto fault_of = [](double value) -> std::optional<core::FormulaFault> {
      if (value < 0) return core::FormulaFault::negative;
      return value > most_credits ? std::optional(core::FormulaFault::capped) : std::nullopt;
    };
    const double credits = params.evaluate_with(
        fault_of, params.value, hours(usage.elapsed.count()), hours(usage.core_time.count()),
        hours(usage.gpu_time.count()), hours(usage.gib_seconds), view.tier.value);
    factors.add("tier", view.tier.value, "");
    factors.add("elapsed", static_cast<Amount>(usage.elapsed.count()), "us");
    factors.add("core time", static_cast<Amount>(usage.core_time.count()), "us");
    return credits > 0 ? static_cast<Amount>(std::llround(std::min(credits, most_credits) * 1e6))
                       : 0;
  }
};

}  // namespace
}  // namespace nexa::ledger

NEXA_PRICE_POLICY(formula_price, nexa::ledger::FormulaPrice,
                  "The price by a formula over usage and tier.")
