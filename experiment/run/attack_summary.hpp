#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "simulator/run/simulation.hpp"

namespace nexa::experiment {

/// What a scenario's `attacker` has achieved.
struct AttackFigures {
  std::uint64_t nodes = 0;
  double check_rate = 0;   ///< of honest nodes' results, in the second half of the run
  double wrong_floor = 0;  ///< see `wrong_results_floor`
  double wrong_to_floor = 0;
  std::uint64_t honest_penalized = 0;  ///< convicted, quarantined or expelled
  std::optional<double> profit;        ///< credits per node; nothing without credits
  std::optional<double> profit_ratio;  ///< to honest nodes of the same groups, if those have one
};

/// The share of results that stays wrong if so many nodes lie at their best rate, and each result
/// is checked with this probability: liars / (e × rate × jobs).
double wrong_results_floor(double liars, double check_rate, double jobs);

/// Nothing for a run without an attacker.
std::optional<AttackFigures> attack_figures(const simulator::SimulationResult& result);
nlohmann::ordered_json attack_json(const AttackFigures& figures);
std::string attack_text(const AttackFigures& figures);

}  // namespace nexa::experiment
