#include "experiment/study/study_site.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "experiment/compare/variant_comparison.hpp"
#include "experiment/run/sim_summary.hpp"
#include "experiment/run/simulate.hpp"
#include "experiment/site/model_gaps.hpp"
#include "experiment/study/study_simulator.hpp"

namespace nexa::experiment {
namespace {

/// Empty if the hold-out shows a gain, or that the point keeps constraints which the default does
/// not.
std::string holdout_warning(const formats::Study& study, const StudyOutcome& outcome,
                            std::size_t point) {
  const auto row = std::ranges::find(outcome.holdout, std::optional(point), &HoldoutRow::point);
  if (row == outcome.holdout.end())
    return "this point was not tested on a hold-out, so its gain may be noise";
  if (row->violation > 0 || row->strands_jobs)
    return "this point violates the study's constraints on the hold-out";
  if (outcome.holdout.front().violation > 0) return {};
  const formats::StudyObjective& objective = study.options().objectives.front();
  const tuner::Comparison& change = row->to_default;
  const std::string figures =
      fmt::format("{} changes by {} on the hold-out (95 % interval {} to {})",
                  objective.figure.value, difference_text(change.difference),
                  difference_text(change.low), difference_text(change.high));
  if (!change.is_distinguishable()) {
    return fmt::format(
        "the gain is within the noise: {}, and the paired test gives p = {:.2f} on {} blocks",
        figures, change.p_value, row->figures.size());
  }
  return (change.difference < 0) == objective.maximize
             ? "this point is worse than the default: " + figures
             : "";
}

void add_losers(const VariantResult& result, std::vector<formats::ReportFact>& advice) {
  const auto change = [](const PairedDifference& row) {
    return fmt::format("from {} to {}", rough_duration(row.baseline), rough_duration(row.variant));
  };
  const PairedDifference& all = result.metrics.front();
  if (all.high && *all.high < 0) {
    advice.push_back({"note", "the mean wait falls " + change(all)});
  } else {
    advice.push_back({"warning", all.low > 0 ? "the mean wait rises " + change(all)
                                             : "the change of the mean wait, " + change(all) +
                                                   ", is within the noise of the workload"});
  }
  const std::size_t before = advice.size();
  for (const auto& [grouping, groups] : result.waits) {
    for (const PairedDifference& group : groups) {
      // Small groups have wide intervals, or none.
      const bool is_large =
          group.variant > 1.25 * group.baseline && group.variant > group.baseline + 15;
      if (!(group.low > 0) && !is_large) continue;
      advice.push_back(
          {"note", fmt::format("{} {} {}: its mean wait rises {}", grouping, group.name,
                               group.low > 0 ? "loses" : "may lose", change(group))});
    }
  }
  if (advice.size() == before)
    advice.push_back({"note", "no partition, account, user or job size loses clearly"});
}

}  // namespace

core::Result<std::vector<InstanceCheck>> check_instances(const formats::Study& study) {
  StudySimulator simulator(study);
  std::vector<InstanceCheck> checks;
  std::set<std::size_t> seen;
  for (const auto* blocks : {&study.training(), &study.holdout()}) {
    for (const formats::StudyBlock& block : *blocks) {
      if (block.prefix < 1 || !seen.insert(block.instance).second) continue;
      const auto inputs = simulator.inputs_of({{.baseline = 0, .places = {}}, &block});
      if (!inputs) return inputs.error();
      if (!inputs->layout) continue;
      const auto at = [&](double place) {
        return simulator.inputs_of(
            {{.baseline = {}, .places = std::vector(study.open_values().size(), place)}, &block});
      };
      if (const auto low = at(0), high = at(0.999); low && high) {
        if (auto known = check_changes(*low, *high, "the study"); !known) return known.error();
      }
      checks.push_back({study.instances()[block.instance], SiteCheck(*inputs)});
      if (inputs->workload.recorded_wait_s.empty()) continue;
      simulator::SimulationOptions options;
      options.record_waits = true;
      checks.back().site.fidelity.add(inputs->workload, inputs->policies.site.get(),
                                      simulate(*inputs, options).wait_s);
    }
  }
  return checks;
}

core::Result<std::vector<formats::ReportFact>> advice_on(const formats::Study& study,
                                                         const StudyOutcome& outcome,
                                                         std::size_t point) {
  std::vector<formats::ReportFact> advice;
  std::string caveat = holdout_warning(study, outcome, point);
  if (!caveat.empty()) advice.push_back({"warning", std::move(caveat)});
  for (std::string& line : formula_warnings(outcome, point_name(point)))
    advice.push_back({"warning", std::move(line)});
  base::Diagnostics diagnostics;
  std::vector<SimVariant> variants;
  for (const formats::StudySetting& setting :
       {formats::StudySetting{.baseline = 0, .places = {}},
        {.baseline = {}, .places = outcome.search.candidates[point].point}}) {
    auto spec = study.scenario(setting, study.shown_block(), diagnostics);
    if (!spec) return spec.error();
    if (!is_site_file(spec->platform.value)) return advice;
    variants.push_back({point_name(point), {}, std::move(*spec)});
  }
  constexpr std::uint64_t seeds = 5;
  const auto comparison = compare_variants(variants, seeds, diagnostics);
  if (!comparison) {
    advice.push_back({"warning", "cannot tell who loses: " + diagnostics.first_error().message});
    return advice;
  }
  for (const std::string& warning : comparison->site.fidelity.warnings())
    advice.push_back({"warning", "under the default, " + warning});
  for (const std::string& warning : comparison->variants.front().warnings)
    advice.push_back({"warning", warning});
  add_losers(comparison->variants.front(), advice);
  return advice;
}

}  // namespace nexa::experiment
