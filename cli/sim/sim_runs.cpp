#include "cli/sim/sim_runs.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "cli/common/errors.hpp"
#include "cli/sim/document_list.hpp"
#include "cli/sim/sim_batch.hpp"
#include "cli/sim/sim_run.hpp"
#include "experiment/run/run_pool.hpp"
#include "experiment/run/sim_outputs.hpp"

namespace nexa::cli {

namespace {

core::Error wrong_use(std::string message, std::string hint) {
  return core::make_error(core::ErrorCode::invalid_argument, std::move(message), std::move(hint));
}

/// Options that name one file cannot serve several runs.
core::Result<void> check_outputs(const experiment::SimFlags& flags) {
  const std::pair<std::string_view, const std::string&> outputs[] = {
      {"--out", flags.out},
      {"--csv", flags.csv},
      {"--report", flags.report},
      {"--ledger", flags.ledger},
      {"--event-log", flags.event_log}};
  for (const auto& [option, value] : outputs) {
    if (value.empty()) continue;
    return wrong_use(fmt::format("{} cannot be used with multiple scenarios", option),
                     "run them separately, or set 'outputs' in each scenario");
  }
  return {};
}

std::vector<std::string> files_of(const formats::OutputFiles& outputs) {
  std::vector<std::string> files{outputs.hdf5, outputs.csv, outputs.json, outputs.report};
  std::erase(files, "");
  return files;
}

/// Two runs under one name would leave the second alone.
core::Result<void> check_files(const std::string& scenario, const formats::OutputFiles& outputs,
                               std::map<std::string, std::string>& written_by) {
  for (const std::string& file : files_of(outputs)) {
    const std::string name = std::filesystem::path(file).lexically_normal();
    const auto [known, is_new] = written_by.try_emplace(name, scenario);
    if (is_new) continue;
    return wrong_use(fmt::format("'{}' and '{}' both write '{}'", known->second, scenario, file),
                     "set different 'outputs' in each scenario");
  }
  return {};
}

experiment::SimFlags flags_for(const std::string& scenario, const experiment::SimFlags& flags) {
  experiment::SimFlags own = flags;
  own.scenario = scenario;
  return own;
}

/// Reads all scenarios, notes their seeds, and drops them again: together they may be larger than
/// memory. Returns the exit code if nothing is to be run.
std::optional<int> find_errors(const std::vector<std::string>& scenarios,
                               const experiment::SimFlags& flags, const GlobalOptions& options,
                               std::vector<std::uint64_t>& seeds) {
  base::Diagnostics diagnostics;
  std::map<std::string, std::string> written_by;
  DocumentList documents("nexa.sim_checks/1", "checks", "check");
  std::string lines;
  for (const std::string& scenario : scenarios) {
    const auto inputs = experiment::load_sim_inputs(flags_for(scenario, flags), diagnostics);
    if (!inputs) continue;
    seeds.push_back(inputs->spec.seed);
    if (const auto apart = check_files(scenario, inputs->spec.outputs, written_by); !apart) {
      diagnostics.add(apart.error());
    }
    if (const auto safe = experiment::SimOutputs::check(*inputs, flags); !safe)
      diagnostics.add(safe.error());
    if (!flags.check) continue;
    print_notes(*inputs, options);
    const std::string text = check_text(*inputs, options.json);
    documents.add(scenario, text);
    lines += text;
  }
  if (!diagnostics.ok()) return report_errors(diagnostics, options);
  if (!flags.check) return std::nullopt;
  if (options.json) {
    documents.print();
  } else {
    fmt::print("{}", lines);
  }
  return exit_done;
}

int run_one(const experiment::SimFlags& flags, const GlobalOptions& options) {
  if (!flags.check) {
    return run_simulation(flags, options, [&options](const experiment::RunSummary& summary) {
      fmt::print("{}", options.json ? experiment::to_json(summary) : experiment::to_text(summary));
    });
  }
  base::Diagnostics diagnostics;
  const std::optional<experiment::SimInputs> inputs =
      experiment::load_sim_inputs(flags, diagnostics);
  if (!inputs) return report_errors(diagnostics, options);
  print_notes(*inputs, options);
  fmt::print("{}", check_text(*inputs, options.json));
  return exit_done;
}

}  // namespace

int run_simulations(const std::vector<std::string>& scenarios, const experiment::SimFlags& flags,
                    const GlobalOptions& options) {
  const std::vector<std::string> all = scenarios.empty() ? std::vector{std::string()} : scenarios;
  if (all.size() == 1 && (flags.seeds == 0 || flags.check)) {
    return run_one(flags_for(all.front(), flags), options);
  }
  if (flags.scheduler == "-") {
    return report_error(
        wrong_use("'--scheduler -' serves only one run", "specify a command instead"), options);
  }
  // Under mpirun the first rank speaks for all, and its exit ends the others.
  const bool is_helper = experiment::RunPool::is_helper();
  if (is_helper && flags.check) return exit_done;
  if (const auto outputs = check_outputs(flags); all.size() > 1 && !outputs) {
    return is_helper ? exit_done : report_error(outputs.error(), options);
  }
  std::vector<std::uint64_t> seeds;
  base::Diagnostics diagnostics;
  if (is_helper) {
    for (const std::string& scenario : all) {
      const auto inputs = experiment::load_sim_inputs(flags_for(scenario, flags), diagnostics);
      seeds.push_back(inputs ? inputs->spec.seed : 0);
    }
  } else if (const auto code = find_errors(all, flags, options, seeds)) {
    return *code;
  }
  return run_batch(all, seeds, flags, options);
}

}  // namespace nexa::cli
