#include "cli/node/node_show.hpp"

#include <CLI/CLI.hpp>
#include <csignal>
#include <cstdio>
#include <memory>
#include <optional>
#include <utility>

#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "cli/common/daemon_link.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/node/node_cluster.hpp"
#include "cli/node/node_report.hpp"
#include "cli/sim/progress.hpp"
#include "cli/sim/scenario_options.hpp"
#include "experiment/run/sim_validation.hpp"
#include "simulator/model/population.hpp"
#include "simulator/run/validated_simulation.hpp"

namespace nexa::cli {

namespace {

struct ShowOptions {
  std::string name;  ///< as it was typed
  DaemonChoice daemon;
  std::uint32_t node = 0;  ///< of a simulation
  std::string at;
  std::uint32_t last = 20;
  experiment::SimFlags flags;
};

core::Error error_at(core::ErrorCode code, const std::string& file, std::string message,
                     std::string hint) {
  return {.code = code,
          .message = std::move(message),
          .hint = std::move(hint),
          .where = {.file = file, .line = 0, .column = 0}};
}

core::Result<core::Time> time_of(const std::string& text) {
  if (text.empty()) return core::never;
  auto length = base::parse_duration(text);
  if (!length) {
    core::Error error = length.error();
    error.where.file = "--at";
    return error;
  }
  return core::Time{*length};
}

const core::NodeGroup& group_of(const core::Platform& platform, core::NodeId machine) {
  std::uint64_t end = 0;
  for (const core::NodeGroup& group : platform.groups) {
    end += group.count;
    if (machine.value < end) return group;
  }
  return platform.groups.back();
}

core::Error no_such_node(const ShowOptions& options, std::size_t nodes, std::size_t names) {
  std::string hint = "nodes 0 to " + std::to_string(nodes - 1) + " belong to the platform";
  if (names > nodes) {
    hint += ", " + std::to_string(nodes) + " to " + std::to_string(names - 1) +
            " are machines that had rejoined under a new identity by then";
  }
  return error_at(core::ErrorCode::not_found, options.flags.scenario,
                  "there is no node " + std::to_string(options.node), std::move(hint));
}

/// One run of the scenario up to a time, with somebody who watches a node.
class WatchedRun {
 public:
  WatchedRun(const experiment::SimInputs& inputs, core::Time until)
      : inputs_(inputs), until_(until) {}

  /// The figures, and the validator as it then is, are there until the next call.
  void watch(simulator::NodeHistory& history, const GlobalOptions& options) {
    StopSignals::install();
    ProgressMeter progress("auto", options, inputs_.workload.jobs.back().submit);
    simulator::SimulationOptions how;
    how.until = until_;
    how.observer = &history;
    how.stop = &StopSignals::stop_wanted();
    how.progress = [&progress](const simulator::Progress& now) { progress.update(now); };
    simulation_.emplace(inputs_.platform, inputs_.workload, inputs_.policies,
                        experiment::validation_setup(inputs_), inputs_.spec.seed, std::move(how));
    is_over_ = !simulation_->run().stopped_early;
  }
  [[nodiscard]] const validator::Validator& validator() const { return simulation_->validator(); }
  /// Nothing happens any more.
  [[nodiscard]] bool is_over() const { return is_over_; }

 private:
  const experiment::SimInputs& inputs_;
  core::Time until_;
  std::optional<simulator::ValidatedSimulation> simulation_;
  bool is_over_ = false;
};

class Show {
 public:
  Show(const ShowOptions& options, const GlobalOptions& global)
      : options_(options), global_(global) {}

  int run() {
    const auto at = time_of(options_.at);
    if (!at) return report_error(at.error(), global_);
    base::Diagnostics diagnostics;
    inputs_ = experiment::load_sim_inputs(options_.flags, diagnostics);
    if (!inputs_) return report_errors(diagnostics, global_);
    if (!inputs_->spec.validation) {
      return report_error(
          error_at(core::ErrorCode::invalid_argument, options_.flags.scenario,
                   "the scenario has no 'validation' section, so its nodes have no records",
                   "add a section such as 'validation: {policy: adaptive, target_nresults: 1}'"),
          global_);
    }
    if (!global_.quiet) {
      for (const std::string& note : inputs_->notes) base::print_note("note", note);
    }
    return show(*at);
  }

 private:
  int show(core::Time at) {
    const core::NodeId node{options_.node};
    const std::size_t nodes = inputs_->platform.node_count();
    WatchedRun run(*inputs_, at);
    core::NodeId machine = node;
    if (node.value >= nodes) {
      // Which machine comes back under this name, only a run can tell.
      simulator::NodeHistory names(node, node, {}, 0);
      run.watch(names, global_);
      if (StopSignals::stop_wanted()) return interrupted();
      const std::vector<core::NodeId>& machines = names.machines();
      if (node.value >= machines.size()) {
        return report_error(no_such_node(options_, nodes, machines.size()), global_);
      }
      machine = machines[node.value];
    }
    const core::NodeGroup& group = group_of(inputs_->platform, machine);
    simulator::NodeHistory history(node, machine, group.spec.host_class, options_.last);
    run.watch(history, global_);
    if (StopSignals::stop_wanted()) return interrupted();
    if (run.is_over() && at != core::never && history.last_instant() < at) {
      return report_error(
          error_at(core::ErrorCode::invalid_argument, "--at",
                   "the run ends at " + base::to_text(history.last_instant().time_since_epoch()) +
                       ", before " + options_.at,
                   "specify an earlier time, or omit --at for the end of the run"),
          global_);
    }
    return print(run.validator(), history, group, run.is_over() ? history.last_instant() : at);
  }

  int print(const validator::Validator& validator, const simulator::NodeHistory& history,
            const core::NodeGroup& group, core::Time at) {
    auto standing = validator.standing(history.node());
    if (!standing) return report_error(standing.error(), global_);
    const simulator::ValidationSetup setup =
        simulator::without_absent_defences(experiment::validation_setup(*inputs_));
    const simulator::Population population(inputs_->platform, inputs_->spec.seed);
    const auto behaviours = population.behaviours_of(history.machine());
    const NodeShow show{.inputs = *inputs_,
                        .setup = setup,
                        .history = history,
                        .at = at,
                        .group = group,
                        .standing = std::move(*standing),
                        .host_class = validator.standing(group.spec.host_class),
                        .behaviours = {behaviours.begin(), behaviours.end()}};
    const std::string text = global_.json ? json_text(to_json(show)) : to_text(show, global_);
    base::print(text);
    return exit_done;
  }

  [[nodiscard]] int interrupted() const {
    const bool terminated = StopSignals::signal_received() == SIGTERM;
    if (!global_.quiet) std::fputs("nexa: interrupted before the node could be shown\n", stderr);
    return terminated ? exit_terminated : exit_interrupted;
  }

  const ShowOptions& options_;
  const GlobalOptions& global_;
  std::optional<experiment::SimInputs> inputs_;
};

/// Without a scenario it is a node of nexad's.
int show(ShowOptions& options, const GlobalOptions& global) {
  if (options.flags.scenario.empty()) {
    return show_cluster_node(options.daemon, options.name, global);
  }
  const auto number = base::parse_integer(options.name);
  if (!number || *number < 0 || *number >= UINT32_MAX) {
    return report_error(core::make_error(core::ErrorCode::invalid_argument,
                                         "'" + options.name + "' is not a valid node ID",
                                         "node IDs in a simulation are integers starting at 0"),
                        global);
  }
  options.node = static_cast<std::uint32_t>(*number);
  return Show(options, global).run();
}

}  // namespace

void add_node_show_command(CLI::App& node, CommandContext& context) {
  CLI::App* command =
      node.add_subcommand("show", "Show the status of a cluster node or a simulated node");
  command->fallthrough();
  const auto options = std::make_shared<ShowOptions>();
  command->add_option("node", options->name, "Node name, or node ID (from 0) in a simulation")
      ->required()
      ->type_name("NODE");
  command->add_option("--scenario", options->flags.scenario, "Scenario with a 'validation' section")
      ->type_name("FILE");
  command->add_option("--at", options->at, "Simulated time, such as 12h (default: end of the run)")
      ->type_name("TIME");
  command->add_option("--last", options->last, "Number of changes to list (default: 20)")
      ->check(whole_number(0, 1'000'000))
      ->type_name("N");
  add_scenario_overrides(*command, options->flags);
  add_daemon_options(*command, options->daemon);
  command->footer(
      "Examples:\n"
      "  nexa node show n03\n"
      "  nexa node show 17 --scenario configs/attacks/mix-colluders.yaml --at 12h --json");
  command->callback([options, &context] { context.exit_code = show(*options, context.options); });
}

}  // namespace nexa::cli
