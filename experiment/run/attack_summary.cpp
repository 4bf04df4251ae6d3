#include "experiment/run/attack_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <numbers>

namespace nexa::experiment {

double wrong_results_floor(double liars, double check_rate, double jobs) {
  return check_rate > 0 && jobs > 0 ? std::min(1.0, liars / (std::numbers::e * check_rate * jobs))
                                    : 1;
}

std::optional<AttackFigures> attack_figures(const simulator::SimulationResult& result) {
  if (!result.validation) return std::nullopt;
  const simulator::ValidationFigures& validation = *result.validation;
  const auto attacker =
      std::find_if(validation.behaviours.begin(), validation.behaviours.end(),
                   [](const auto& one) { return one.name == core::name_of(core::Strategy{}); });
  if (attacker == validation.behaviours.end()) return std::nullopt;
  const auto nodes = static_cast<double>(attacker->nodes);
  AttackFigures figures;
  figures.nodes = attacker->nodes;
  figures.check_rate = validation.honest_check_rate;
  figures.wrong_floor =
      wrong_results_floor(nodes, figures.check_rate, static_cast<double>(validation.jobs_accepted));
  figures.wrong_to_floor = validation.wrong_share() / figures.wrong_floor;
  figures.honest_penalized =
      std::max({validation.honest_convicted, validation.attribution.honest_quarantined,
                validation.attribution.honest_expelled});
  if (!result.credits) return figures;
  const auto profit = static_cast<double>(result.credits->attacker_profit.micro());
  const auto honest = static_cast<double>(result.credits->honest_profit.micro());
  figures.profit = profit / 1e6 / nodes;
  if (honest > 0) figures.profit_ratio = profit / honest;
  return figures;
}

nlohmann::ordered_json attack_json(const AttackFigures& figures) {
  const auto number = [](std::optional<double> value) {
    return value ? nlohmann::ordered_json(*value) : nlohmann::ordered_json();
  };
  return {{"nodes", figures.nodes},
          {"profit", number(figures.profit)},
          {"profit_ratio", number(figures.profit_ratio)},
          {"check_rate", figures.check_rate},
          {"wrong_floor", figures.wrong_floor},
          {"wrong_to_floor", figures.wrong_to_floor},
          {"honest_penalized", figures.honest_penalized}};
}

std::string attack_text(const AttackFigures& figures) {
  std::string text = fmt::format(
      "\n{:<14}{} nodes; wrong results are {:.2f} times the floor of {:.2e} for this audit rate\n",
      "attacker", figures.nodes, figures.wrong_to_floor, figures.wrong_floor);
  if (!figures.profit_ratio) return text;
  return text + fmt::format("{:<14}{:.2f} per node, {:.3f} times that of honest nodes\n", "profit",
                            figures.profit.value_or(0), *figures.profit_ratio);
}

}  // namespace nexa::experiment
