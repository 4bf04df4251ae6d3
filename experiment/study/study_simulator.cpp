#include "experiment/study/study_simulator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>
#include <utility>

#include "core/suggest.hpp"
#include "experiment/run/sim_summary.hpp"
#include "experiment/run/simulate.hpp"
#include "formats/config/unused_settings.hpp"

namespace nexa::experiment {

namespace {

using core::Result;
using Json = nlohmann::ordered_json;

/// What every run keeps, beside what the study asks for.
constexpr std::array<std::string_view, 9> always_kept{
    "bounded_slowdown.mean", "wait_s.mean", "utilization",    "jobs_finished",
    "jobs_unfinished",       "redundancy",  "wrong_accepted", "credits.cost_per_valid_result",
    honest_return_metric};

/// The value at `a.b` of a document; null where there is none.
const Json* find_figure(const Json& document, std::string_view path) {
  const Json* at = &document;
  while (true) {
    const std::size_t dot = path.find('.');
    const auto found = at->is_object() ? at->find(path.substr(0, dot)) : at->end();
    if (found == at->end()) return nullptr;
    at = &*found;
    if (dot == std::string_view::npos) return at;
    path.remove_prefix(dot + 1);
  }
}

void collect_names(const Json& document, const std::string& prefix,
                   std::vector<std::string>& names) {
  for (const auto& [key, value] : document.items()) {
    if (value.is_object()) collect_names(value, prefix + key + '.', names);
    if (value.is_number()) names.push_back(prefix + key);
  }
}

core::Error no_such_figure(const base::Located<std::string>& figure, const Json& document) {
  const Json* const found = find_figure(document, figure.value);
  core::Error error =
      core::make_error(core::ErrorCode::invalid_argument,
                       fmt::format("unknown metric {}", base::in_quotes(figure.value)), {});
  error.where = figure.place.position();
  if (found != nullptr && found->is_null()) {
    error.message =
        fmt::format("metric {} is unavailable for at least one run", base::in_quotes(figure.value));
    error.hint = "this metric requires 'validation' or 'credits' in the scenario";
    return error;
  }
  std::vector<std::string> names;
  collect_names(document, {}, names);
  const std::vector<std::string_view> known(names.begin(), names.end());
  error.hint = core::suggestion(figure.value, known);
  return error;
}

}  // namespace

Result<std::vector<std::string>> StudySimulator::read_workloads() {
  std::vector<std::string> notes;
  std::set<std::string> known_notes;
  formats::NodeLabels labels;
  std::set<std::size_t> seen;
  for (const auto* blocks : {&study_.training(), &study_.holdout()}) {
    for (const formats::StudyBlock& block : *blocks) {
      if (!seen.insert(block.instance).second) continue;
      const auto inputs = inputs_of({{.baseline = 0, .places = {}}, &block});
      if (!inputs) return inputs.error();
      labels.add(inputs->platform);
      // A tuned point may use a setting that the default ignores; see `unused_settings(Study)`.
      for (const auto& setting : formats::unused_settings(inputs->spec, inputs->platform)) {
        known_notes.insert(formats::warning_line(setting));
      }
      for (const std::string& note : inputs->notes) {
        if (!known_notes.insert(note).second) continue;
        notes.push_back(study_.instances()[block.instance] + ": " + note);
      }
    }
  }
  for (const auto& setting : formats::unused_settings(study_, labels)) {
    notes.push_back(formats::warning_line(setting));
  }
  return notes;
}

Result<SimInputs> StudySimulator::inputs_of(const StudyRun& run) {
  base::Diagnostics diagnostics;
  auto spec = study_.scenario(run.setting, *run.block, diagnostics);
  if (!spec) return spec.error();
  auto inputs = load_sim_inputs(std::move(*spec), std::ref(workloads_), diagnostics);
  if (!inputs) return diagnostics.first_error();
  const double kept =
      std::ceil(static_cast<double>(inputs->workload.jobs.size()) * run.block->prefix);
  inputs->workload.keep_part(0, static_cast<std::uint64_t>(kept));
  return std::move(*inputs);
}

Result<Figures> StudySimulator::run(const StudyRun& run) {
  const auto inputs = inputs_of(run);
  if (!inputs) return inputs.error();
  const simulator::SimulationResult result = simulate(*inputs, {});
  const formats::RunMeta meta;
  const Json document = Json::parse(to_json(RunSummary{.result = result,
                                                       .workload = inputs->workload,
                                                       .platform = inputs->platform,
                                                       .meta = meta,
                                                       .files = {}}));
  Figures figures;
  for (const std::string_view name : always_kept) {
    const Json* const value = find_figure(document, name);
    if (value != nullptr && value->is_number()) figures[std::string(name)] = value->get<double>();
  }
  for (const coordinator::FormulaWarning& warning : result.formula_warnings)
    figures[fmt::format("formula_faults.{}", warning.kind)] += static_cast<double>(warning.count);
  const auto keep = [&](const base::Located<std::string>& figure) {
    const Json* const value = find_figure(document, figure.value);
    if (value == nullptr || !value->is_number()) return false;
    figures[figure.value] = value->get<double>();
    return true;
  };
  for (const formats::StudyObjective& objective : study_.options().objectives) {
    if (!keep(objective.figure)) return no_such_figure(objective.figure, document);
  }
  for (const formats::StudyObjective& objective : study_.adversary().objectives) {
    if (!keep(objective.figure)) return no_such_figure(objective.figure, document);
  }
  for (const formats::StudyConstraint& constraint : study_.options().constraints) {
    if (!keep(constraint.figure)) return no_such_figure(constraint.figure, document);
  }
  return figures;
}

}  // namespace nexa::experiment
