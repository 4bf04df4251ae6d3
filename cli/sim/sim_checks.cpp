#include "cli/sim/sim_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <tuple>
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/common/answer.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/subcommand.hpp"
#include "cli/common/table.hpp"
#include "cli/sim/scenario_options.hpp"
#include "experiment/run/simulate.hpp"
#include "simulator/checks/check_simulation.hpp"

namespace nexa::cli {
namespace {

struct SimChecksArguments {
  experiment::SimFlags flags;
  std::vector<double> shares{0.001, 0.01, 0.05};
  validator::checks::SamplingPolicy limits;
  std::string max_time = "1d";
  simulator::FaultModel model;
  std::uint64_t seeds = 40;
};

std::vector<std::pair<std::string, simulator::Surveillance>> methods_of(
    const SimChecksArguments& given, core::Duration max_time) {
  const core::ScreeningPolicy screening;
  std::vector<std::pair<std::string, simulator::Surveillance>> methods{
      {"none", {}}, {"screening", {.screening = screening}}};
  for (const bool is_screened : {false, true}) {
    for (const double share : given.shares) {
      validator::checks::SamplingPolicy sampling = given.limits;
      sampling.share_ppm = static_cast<std::uint32_t>(std::lround(share * 1e6));
      methods.push_back({fmt::format("checks {:g}{}", share, is_screened ? " + screening" : ""),
                         {.sampling = sampling,
                          .max_time = max_time,
                          .screening = is_screened ? std::optional(screening) : std::nullopt}});
    }
  }
  return methods;
}

/// Means over the runs. A fault that is not found counts as found last.
Answered figures_of_method(const std::string& name,
                           const std::vector<simulator::CheckFigures>& runs, double core_seconds) {
  std::vector<core::Duration> times;
  double faults = 0, wrong = 0, drawn = 0, confirmed = 0, suspects = 0,
         spent = 0;  // NOLINT(readability-isolate-declaration)
  for (const simulator::CheckFigures& run : runs) {
    for (const simulator::SimulatedFault& fault : run.faults) {
      if (fault.found_after) times.push_back(*fault.found_after);
      wrong += static_cast<double>(fault.wrong_results);
      ++faults;
    }
    drawn += static_cast<double>(run.drawn);
    confirmed += static_cast<double>(run.confirmed);
    suspects += static_cast<double>(run.healthy_suspects);
    spent += run.core_seconds;
  }
  std::sort(times.begin(), times.end());
  const auto count = static_cast<double>(runs.size());
  const auto days_for = [&](double share) {
    const auto rank = static_cast<std::size_t>(faults * share);
    return rank < times.size() ? Answered(static_cast<double>(times[rank].count()) / 86'400e6)
                               : Answered();
  };
  return {{"method", name},
          {"cost_share", spent / count / std::max(core_seconds, 1.0)},
          {"drawn", drawn / count},
          {"confirmed", confirmed / count},
          {"found_share", static_cast<double>(times.size()) / faults},
          {"quarter_days", days_for(0.25)},
          {"median_days", days_for(0.5)},
          {"wrong_results_per_fault", wrong / faults},
          {"healthy_suspects", suspects / count}};
}

std::string methods_text(const Answered& result, const simulator::FaultModel& model,
                         const GlobalOptions& options) {
  Table table({"METHOD", "COST", "DRAWN", "CONFIRMED", "FOUND", "DAYS_TO_25%", "DAYS_TO_50%",
               "WRONG_RESULTS"});
  for (const Answered& row : result["methods"]) {
    const auto number = [&](const char* name, int digits, double factor = 1) {
      return row[name].is_null() ? "-"
                                 : fmt::format("{:.{}f}", row[name].get<double>() * factor, digits);
    };
    table.add({cell(row, "method"), number("cost_share", 2, 100) + '%', number("drawn", 0),
               number("confirmed", 0), number("found_share", 0, 100) + '%',
               number("quarter_days", 1), number("median_days", 1),
               number("wrong_results_per_fault", 1)});
  }
  if (options.parsable || options.quiet) return table.text(options);
  return table.text(options) +
         fmt::format(
             "\n{} jobs in {:.1f} days; {} runs. COST is core time, relative to that of the "
             "jobs.\nFOUND is the share of faulty nodes named by the end; WRONG_RESULTS are per "
             "faulty node.\nAssumed: a fault corrupts {:g} % of the runs of {:g} % of the "
             "programs, screening can see\n{:g} % of the faults, and {:g} % of the programs are "
             "not reproducible.\n",
             cell(result, "jobs"), result["days"].get<double>(), cell(result, "runs"),
             model.rate * 100, model.programs * 100, model.screenable * 100, model.varying * 100);
}

/// A misspelt name would draw nothing.
core::Result<void> check_labels(const validator::checks::SamplingPolicy& limits,
                                const core::Workload& workload) {
  for (const auto& [kind, names, labels] :
       {std::tuple("partition", &limits.partitions, &workload.partitions),
        {"account", &limits.accounts, &workload.accounts}}) {
    for (const std::string& name : *names) {
      if (std::count(labels->names.begin(), labels->names.end(), name) != 0) continue;
      return core::make_error(core::ErrorCode::invalid_argument,
                              fmt::format("no job of the workload has the {} '{}'", kind, name));
    }
  }
  return {};
}

int run_sim_checks(const SimChecksArguments& given, const GlobalOptions& options) {
  const auto max_time = base::parse_duration(given.max_time);
  if (!max_time) return report_error(max_time.error(), options);
  base::Diagnostics diagnostics;
  const auto inputs = experiment::load_sim_inputs(given.flags, diagnostics);
  if (!inputs) return report_errors(diagnostics, options);
  if (const auto known = check_labels(given.limits, inputs->workload); !known)
    return report_error(known.error(), options);
  for (const std::string& note : options.quiet ? std::vector<std::string>() : inputs->notes)
    base::print_note("note", note);
  if (!options.quiet && (inputs->period.is_window || inputs->workload.period.end != core::never))
    base::print_note("note", "the estimate covers all simulated jobs, also outside the period");
  simulator::SiteSchedule schedule;
  simulator::SimulationOptions recording;
  recording.results = &schedule;
  experiment::simulate(*inputs, recording);
  if (schedule.jobs.empty()) {
    return report_error(core::make_error(core::ErrorCode::unsatisfiable,
                                         "no job of the workload runs on this platform"),
                        options);
  }
  const simulator::FaultModel& model = given.model;
  Answered result{{"schema", "nexa.sim_checks/1"},
                  {"jobs", schedule.jobs.size()},
                  {"days", static_cast<double>(schedule.end.time_since_epoch().count()) / 86'400e6},
                  {"runs", given.seeds},
                  {"model",
                   {{"fault_programs", model.programs},
                    {"fault_rate", model.rate},
                    {"screenable", model.screenable},
                    {"varying", model.varying}}}};
  for (const auto& [name, method] : methods_of(given, *max_time)) {
    std::vector<simulator::CheckFigures> runs;
    for (std::uint64_t run = 0; run < given.seeds; ++run) {
      runs.push_back(simulate_checks(inputs->platform, inputs->workload, schedule, method, model,
                                     inputs->spec.seed + run));
    }
    result["methods"].push_back(figures_of_method(name, runs, schedule.core_seconds));
  }
  base::print(options.json ? document_text(result) : methods_text(result, model, options));
  return exit_done;
}

}  // namespace

void add_sim_checks(CLI::App& sim, CommandContext& context) {
  CLI::App* command = add_command(
      sim, "checks", "Estimate how soon sampled checks and screening find a faulty node",
      "One node in a thousand becomes faulty. Replicas use idle cores; screening has its "
      "defaults.\n\n"
      "Examples:\n"
      "  nexa sim checks site.yaml\n"
      "  nexa sim checks --workload sacct.txt --platform slurm.conf --share 0.02 --max-nodes 4");
  const auto given = std::make_shared<SimChecksArguments>();
  command->add_option("scenario", given->flags.scenario, "The site; the options override it")
      ->type_name("SCENARIO.yaml");
  add_scenario_overrides(*command, given->flags);
  // The estimate covers all jobs of the run, and has no period.
  for (const char* const unused : {"--workers", "--verify", "--since", "--until", "--usage"})
    command->remove_option(command->get_option(unused));
  const auto fraction = [&](const char* name, auto& value, const char* help) {
    return command->add_option(name, value, help)
        ->check(CLI::Range(0.0, 1.0).description(""))
        ->type_name("FRACTION");
  };
  fraction("--share", given->shares, "checks.share; repeatable (default: 0.001, 0.01, 0.05)")
      ->allow_extra_args(false);
  command->add_option("--max-nodes", given->limits.max_nodes, "checks.max_nodes (default: 1)")
      ->check(whole_number(1, 10'000'000))
      ->type_name("N");
  command
      ->add_option("--max-cores", given->limits.max_cores, "checks.max_cores (default: no limit)")
      ->check(whole_number(1, 10'000'000))
      ->type_name("N");
  command->add_option("--max-time", given->max_time, "checks.max_time (default: 1d)")
      ->type_name("DURATION");
  command
      ->add_option("--partition", given->limits.partitions, "One of checks.partitions; repeatable")
      ->allow_extra_args(false)
      ->type_name("NAME");
  command->add_option("--account", given->limits.accounts, "One of checks.accounts; repeatable")
      ->allow_extra_args(false)
      ->type_name("NAME");
  fraction("--fault-programs", given->model.programs,
           "Programs that a fault affects (default: 0.25)");
  fraction("--fault-rate", given->model.rate, "Runs of those that it corrupts (default: 0.5)");
  fraction("--screenable", given->model.screenable, "Faults that screening can see (default: 0.5)");
  fraction("--varying", given->model.varying, "Programs that are not reproducible (default: 0.3)");
  command->add_option("--seeds", given->seeds, "Runs of each method (default: 40)")
      ->check(whole_number(1, 10'000))
      ->type_name("N");
  command->callback(
      [given, &context] { context.exit_code = run_sim_checks(*given, context.options); });
}

}  // namespace nexa::cli
