#include "experiment/study/study_simulator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>
#include <utility>

#include "core/suggest.hpp"
#include "experiment/run/sim_summary.hpp"
#include "experiment/run/simulate.hpp"

namespace nexa::experiment {

namespace {

using core::Result;
using Json = nlohmann::ordered_json;

/// What every run keeps, beside what the study asks for.
constexpr std::array<std::string_view, 3> always_kept{"bounded_slowdown.mean", "wait_s.mean",
                                                      "utilization"};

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

core::Error no_such_figure(const io::Located<std::string>& figure, const Json& document) {
  const Json* const found = find_figure(document, figure.value);
  core::Error error =
      core::make_error(core::ErrorCode::invalid_argument,
                       fmt::format("unknown metric {}", io::in_quotes(figure.value)), {});
  error.where = figure.place.position();
  if (found != nullptr && found->is_null()) {
    error.message =
        fmt::format("metric {} is unavailable for at least one run", io::in_quotes(figure.value));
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

Result<core::Workload> StudySimulator::read(const std::string& file,
                                            const io::SwfOptions& options) {
  io::SwfOptions whole = options;
  whole.skip = 0;
  whole.first = 0;
  const std::string key =
      fmt::format("{} {} {} {} {} {}", whole.strict, whole.perfect_estimates, whole.use_memory,
                  whole.max_processors, static_cast<int>(whole.sharing), file);
  auto found = workloads_.find(key);
  if (found == workloads_.end()) {
    auto workload = io::read_swf(file, whole);
    if (!workload) return workload.error();
    found = workloads_.emplace(key, std::move(*workload)).first;
  }
  core::Workload part;
  const core::Workload& all = found->second;
  const auto begin = std::min<std::uint64_t>(options.skip, all.jobs.size());
  const auto count = options.first == 0
                         ? all.jobs.size() - begin
                         : std::min<std::uint64_t>(options.first, all.jobs.size() - begin);
  const auto from = all.jobs.begin() + static_cast<std::ptrdiff_t>(begin);
  part.jobs.assign(from, from + static_cast<std::ptrdiff_t>(count));
  part.request_classes = all.request_classes;
  part.header = all.header;
  part.repairs = all.repairs;
  part.lines_read = all.lines_read;
  if (part.jobs.empty()) return part;
  const core::Duration offset = part.jobs.front().submit.time_since_epoch();
  for (core::WorkloadJob& job : part.jobs) job.submit -= offset;
  return part;
}

Result<void> StudySimulator::read_workloads() {
  std::set<std::size_t> seen;
  for (const auto* blocks : {&study_.training(), &study_.holdout()}) {
    for (const io::StudyBlock& block : *blocks) {
      if (!seen.insert(block.instance).second) continue;
      io::Diagnostics diagnostics;
      auto spec = study_.scenario({.baseline = 0, .places = {}}, block, diagnostics);
      if (!spec) return spec.error();
      const auto reader = [this](const std::string& file, const io::SwfOptions& options) {
        return read(file, options);
      };
      if (!load_sim_inputs(std::move(*spec), reader, diagnostics)) {
        return diagnostics.first_error();
      }
    }
  }
  return {};
}

Result<SimInputs> StudySimulator::inputs_of(const StudyRun& run) {
  io::Diagnostics diagnostics;
  auto spec = study_.scenario(run.setting, *run.block, diagnostics);
  if (!spec) return spec.error();
  const auto reader = [this](const std::string& file, const io::SwfOptions& options) {
    return read(file, options);
  };
  auto inputs = load_sim_inputs(std::move(*spec), reader, diagnostics);
  if (!inputs) return diagnostics.first_error();
  std::vector<core::WorkloadJob>& jobs = inputs->workload.jobs;
  const double kept = std::ceil(static_cast<double>(jobs.size()) * run.block->prefix);
  jobs.resize(std::min(jobs.size(), static_cast<std::size_t>(kept)));
  return std::move(*inputs);
}

Result<Figures> StudySimulator::run(const StudyRun& run) {
  const auto inputs = inputs_of(run);
  if (!inputs) return inputs.error();
  const simulator::SimulationResult result = simulate(*inputs, {});
  const io::RunMeta meta;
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
  const auto keep = [&](const io::Located<std::string>& figure) {
    const Json* const value = find_figure(document, figure.value);
    if (value == nullptr || !value->is_number()) return false;
    figures[figure.value] = value->get<double>();
    return true;
  };
  for (const io::StudyObjective& objective : study_.options().objectives) {
    if (!keep(objective.figure)) return no_such_figure(objective.figure, document);
  }
  for (const io::StudyConstraint& constraint : study_.options().constraints) {
    if (!keep(constraint.figure)) return no_such_figure(constraint.figure, document);
  }
  return figures;
}

}  // namespace nexa::experiment
