#include "experiment/study/study_schedule.hpp"

#include <utility>

#include "experiment/run/sim_report.hpp"
#include "experiment/run/simulate.hpp"
#include "experiment/study/study_simulator.hpp"

namespace nexa::experiment {

namespace {

using core::Result;

formats::ReportData record(const SimInputs& inputs) {
  const bool is_validated = inputs.spec.validation.has_value();
  ReportCollector collector(inputs.platform, inputs.workload, is_validated);
  simulator::SimulationOptions options;
  options.results = &collector;
  options.recorder = &collector;
  options.record_replicas = is_validated;
  const simulator::SimulationResult result = simulate(inputs, std::move(options));
  const formats::RunMeta meta;
  return collector.data({.result = result,
                         .workload = inputs.workload,
                         .platform = inputs.platform,
                         .meta = meta,
                         .files = {}},
                        {});
}

}  // namespace

Result<std::vector<StudySchedule>> schedules_of(const formats::Study& study,
                                                const StudyOutcome& outcome,
                                                std::span<const std::size_t> points) {
  const tuner::SearchResult& search = outcome.search;
  std::vector<std::pair<std::string, formats::StudySetting>> wanted{
      {study.baselines().front(), {.baseline = 0, .places = {}}}};
  const auto add = [&](std::size_t candidate) {
    wanted.push_back(
        {point_name(candidate), {.baseline = {}, .places = search.candidates[candidate].point}});
  };
  for (const std::size_t point : points) {
    if (auto known = check_point(outcome, point); !known) return known.error();
    add(point - 1);
  }
  if (points.empty() && !search.best.empty()) add(search.best.front());

  StudySimulator simulator(study);
  const formats::StudyBlock& block = study.shown_block();
  std::vector<StudySchedule> schedules;
  for (auto& [name, setting] : wanted) {
    if (!outcome.holdout.empty() && !outcome.holdout.back().responses.empty()) {
      setting.attack = outcome.holdout.back().responses.front().attack;
    }
    const auto inputs = simulator.inputs_of({setting, &block});
    if (!inputs) return inputs.error();
    schedules.push_back({name + " on " + block.name, record(*inputs)});
  }
  return schedules;
}

}  // namespace nexa::experiment
