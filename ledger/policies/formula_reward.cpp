#include <algorithm>
#include <cmath>
#include <optional>

#include "core/formula.hpp"
#include "ledger/fixed_point.hpp"
#include "ledger/policy_descriptor.hpp"

namespace nexa::ledger {
namespace {

struct FormulaReward {
  struct Names {
    static constexpr bool computes_credits = true;
    static constexpr auto all = core::FormulaConstants::names_after(
        "price", "hours", "core_hours", "gpu_hours", "reputation", "streak", "replicas");
  };
  struct Params : core::FormulaConstants {
    core::Formula<Names> value = core::Formula<Names>::of("price");
    double cap = 2;
    static constexpr auto fields() {
      return fields_after(
          core::field("value", &Params::value,
                      "credits for a valid replica: a formula in parentheses over price, hours, "
                      "core_hours, gpu_hours, reputation, streak, replicas, and a to f"),
          core::field("cap", &Params::cap, core::Range{1, 100, "times the price"},
                      "highest reward; a job's hold grows with it"));
    }
    [[nodiscard]] core::Result<void> check_as_a_whole() const {
      return check_constants(value, Params{}.value);
    }
  } params;

  [[nodiscard]] Amount most(Amount price) const {
    return multiply_divide(price, static_cast<Amount>(std::llround(params.cap * basis_points)),
                           basis_points);
  }

  void reward(const RewardedJob& /*job*/, std::span<const RewardView> views,
              std::span<Amount> charges, std::span<const Factors> factors) const {
    const auto hours = [](core::Duration time) { return core::to_seconds(time) / 3600; };
    for (std::size_t i = 0; i < views.size(); ++i) {
      const RewardView& view = views[i];
      const std::uint32_t quality = std::min(view.quality, basis_points);
      const auto fault_of = [&](double value) -> std::optional<core::FormulaFault> {
        if (value < 0) return core::FormulaFault::negative;
        // The cap is rounded down to a micro-credit, and the value to the nearest.
        const bool is_capped = value * 1e6 > static_cast<double>(most(view.price)) + 1;
        return is_capped ? std::optional(core::FormulaFault::capped) : std::nullopt;
      };
      const double credits = params.evaluate_with(
          fault_of, params.value, static_cast<double>(view.price) / 1e6, hours(view.usage.elapsed),
          hours(view.usage.core_time), hours(view.usage.gpu_time), quality / double{basis_points},
          view.valid_in_a_row, views.size());
      // A gap in the formula is not the node's fault, so the price stands.
      if (std::isnan(credits)) continue;
      constexpr double most_credits = 1e12;
      const auto amount =
          static_cast<Amount>(std::llround(std::clamp(credits, 0.0, most_credits) * 1e6));
      factors[i].add("quality", quality, "basis points");
      factors[i].add("value of the formula", amount, "micro-credits");
      charges[i] = std::min(amount, most(view.price));
    }
  }
};

}  // namespace
}  // namespace nexa::ledger

NEXA_REWARD_POLICY(formula_reward, nexa::ledger::FormulaReward,
                   "The reward by a formula over the price and the node's record.")
