#include "experiment/run/audit_plan.hpp"

#include <algorithm>
#include <cmath>

#include "experiment/run/attack_summary.hpp"

namespace nexa::experiment {
namespace {

/// Searched strategies stay within this multiple of the floor: docs/benchmarks/attacks.md.
constexpr double floor_margin = 1.25;

/// The share of a node's first `results` results that are checked.
double mean_check_rate(const validator::ValidatorConfig& config, double audit_min,
                       std::uint64_t results) {
  const double spot_checks = config.spot_check_ppm / 1e6;
  const auto all = static_cast<double>(results);
  double done = std::min<double>(config.newcomer_results, all);
  double checked = done;
  while (done < all) {
    const double by_record = config.audit_numerator / (1 + checked);
    const double rate = std::min(1.0, spot_checks + std::max(audit_min, by_record));
    // Up to the next check, or to the end once the rate no longer falls.
    const double step = by_record > audit_min ? std::min(1 / rate, all - done) : all - done;
    checked += step * rate;
    done += step;
  }
  return checked / all;
}

}  // namespace

AuditPlan plan_audits(const AuditGoal& goal, const validator::ValidatorConfig& config) {
  constexpr double steps = 1000;  // of the recommended rate
  const auto results = static_cast<double>(goal.results_per_node);
  const double at_full_rate = floor_margin * wrong_results_floor(goal.hostile, 1, results);
  const double spot_checks = config.spot_check_ppm / 1e6;
  const double needed = at_full_rate / goal.error_rate;
  const double audits = std::clamp(std::ceil((needed - spot_checks) * steps), 1.0, steps) / steps;
  const double rate = std::min(1.0, spot_checks + audits);
  return {.is_reachable = needed <= 1,
          .check_rate = rate,
          .audit_min_ppm = static_cast<std::uint32_t>(std::lround(audits * 1e6)),
          .replicas_per_job = 1 + mean_check_rate(config, audits, goal.results_per_node),
          .error_rate = at_full_rate / rate};
}

}  // namespace nexa::experiment
