#include "cli/sim/sim_run.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <optional>
#include <utility>

#include "base/text/plain_text.hpp"
#include "base/text/words.hpp"
#include "cli/common/errors.hpp"
#include "cli/common/stop_signals.hpp"
#include "cli/sim/progress.hpp"
#include "core/build_info.hpp"
#include "experiment/run/sim_outputs.hpp"
#include "experiment/run/sim_summary.hpp"
#include "experiment/run/simulate.hpp"
#include "simulator/run/simulation.hpp"

namespace nexa::cli {

namespace {

using Clock = std::chrono::steady_clock;

double seconds_since(Clock::time_point begin) {
  return std::chrono::duration<double>(Clock::now() - begin).count();
}

double peak_rss_mib() {
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  return static_cast<double>(usage.ru_maxrss) / 1024;
}

formats::RunMeta describe(const experiment::SimInputs& inputs, const experiment::SimFlags& flags) {
  formats::RunMeta meta;
  meta.format_version = "1";
  meta.command_line = flags.command_line;
  meta.config_yaml = experiment::config_yaml(inputs.spec);
  meta.policy = inputs.policies.text;
  meta.platform_name = inputs.platform.name;
  meta.workload_name = inputs.workload_name;
  meta.seed = inputs.spec.seed;
  meta.commit = core::build_commit();
  meta.version = core::build_version();
  meta.compiler = core::build_compiler();
  return meta;
}

/// One run from inputs that are good to its figures.
class SimRun {
 public:
  SimRun(experiment::SimInputs inputs, const experiment::SimFlags& flags,
         const GlobalOptions& options, const ShowSummary& show, Clock::time_point begin)
      : inputs_(std::move(inputs)),
        flags_(flags),
        options_(options),
        show_(show),
        begin_(begin),
        read_s_(seconds_since(begin)),
        meta_(describe(inputs_, flags)) {}

  core::Result<int> run() {
    StopSignals::install();
    // These two carry the digests at their front, so the digests are waited for. Other outputs
    // have them at the end, and by then they are ready.
    if (!inputs_.spec.outputs.hdf5.empty() || !flags_.event_log.empty()) {
      meta_.inputs = inputs_.digests();
    }
    auto outputs = experiment::SimOutputs::open(inputs_, flags_, meta_, StopSignals::stop_wanted());
    if (!outputs) return outputs.error();
    ProgressMeter progress(flags_.progress, options_, inputs_.workload.jobs.back().submit);
    const simulator::SimulationResult result = simulate(**outputs, progress);
    progress.next_phase("writing results");
    return conclude(result, **outputs);
  }

 private:
  simulator::SimulationResult simulate(experiment::SimOutputs& outputs, ProgressMeter& progress) {
    const Clock::time_point begin = Clock::now();
    simulator::SimulationOptions options;
    options.results = outputs.wants_jobs() ? &outputs : nullptr;
    options.recorder = outputs.recorder();
    options.journal = outputs.journal();
    options.record_load = outputs.wants_load();
    options.record_replicas = outputs.wants_replicas();
    options.stop = &StopSignals::stop_wanted();
    options.progress = [&progress](const simulator::Progress& now) { progress.update(now); };
    simulator::SimulationResult result = experiment::simulate(inputs_, std::move(options));
    simulate_s_ = seconds_since(begin);
    return result;
  }

  core::Result<int> conclude(const simulator::SimulationResult& result,
                             experiment::SimOutputs& outputs) {
    const double wall_s = seconds_since(begin_);
    if (meta_.inputs.empty()) meta_.inputs = inputs_.digests();
    const Clock::time_point before_writing = Clock::now();
    const experiment::RunSummary summary{.result = result,
                                         .workload = inputs_.workload,
                                         .platform = inputs_.platform,
                                         .meta = meta_,
                                         .read_s = read_s_,
                                         .simulate_s = simulate_s_,
                                         .wall_s = wall_s,
                                         .peak_rss_mib = peak_rss_mib(),
                                         .files = outputs.files(),
                                         .complete = !result.stopped_early,
                                         .inputs = &inputs_};
    if (auto status = outputs.finish(summary); !status) return status.error();
    if (options_.verbose > 0) {
      fmt::print(stderr, "read {:.3f} s, simulated {:.3f} s, wrote {:.3f} s\n", read_s_,
                 simulate_s_, seconds_since(before_writing));
    }
    show_(summary);
    return summary.complete ? exit_done : report_interruption(summary);
  }

  [[nodiscard]] int report_interruption(const experiment::RunSummary& summary) const {
    const int number = StopSignals::signal_received();
    fmt::print(stderr, "nexa: interrupted after {} of {} jobs; {}\n", summary.result.jobs_submitted,
               summary.workload.jobs.size(),
               summary.files.empty() ? "the results cover only the completed part"
                                     : "the output files cover only the completed part");
    return number == SIGTERM ? exit_terminated : exit_interrupted;
  }

  experiment::SimInputs inputs_;
  const experiment::SimFlags& flags_;
  const GlobalOptions& options_;
  const ShowSummary& show_;
  Clock::time_point begin_;
  double read_s_;
  double simulate_s_ = 0;
  formats::RunMeta meta_;
};

}  // namespace

void print_notes(const experiment::SimInputs& inputs, const GlobalOptions& options) {
  if (options.quiet) return;
  for (const std::string& note : inputs.notes) base::print_note("note", note);
}

std::string check_text(const experiment::SimInputs& inputs, bool as_json) {
  std::uint64_t repairs = 0;
  for (const core::Repair& repair : inputs.workload.repairs) repairs += repair.count;
  if (as_json) {
    return fmt::format(
        "{{\"schema\":\"nexa.sim_check/1\",\"ok\":true,\"jobs\":{},\"repairs\":{},"
        "\"nodes\":{},\"cores\":{}}}\n",
        inputs.workload.jobs.size(), repairs, inputs.platform.node_count(),
        inputs.platform.core_count());
  }
  return fmt::format("ok: {}, {} jobs, {} repairs, on {} nodes with {} cores, policy {}\n",
                     base::plain_line(inputs.workload_name), inputs.workload.jobs.size(), repairs,
                     inputs.platform.node_count(), inputs.platform.core_count(),
                     inputs.policies.text);
}

int run_simulation(const experiment::SimFlags& flags, const GlobalOptions& options,
                   const ShowSummary& show) {
  const Clock::time_point begin = Clock::now();
  base::Diagnostics diagnostics;
  std::optional<experiment::SimInputs> inputs = experiment::load_sim_inputs(flags, diagnostics);
  if (!inputs) return report_errors(diagnostics, options);
  print_notes(*inputs, options);
  const auto code = SimRun(std::move(*inputs), flags, options, show, begin).run();
  return code ? *code : report_error(code.error(), options);
}

core::Result<int> run_one_of_several(experiment::SimFlags flags, bool is_first_seed,
                                     const GlobalOptions& options, const ShowSummary& show) {
  const Clock::time_point begin = Clock::now();
  if (!is_first_seed) flags.out = flags.csv = flags.report = flags.ledger = flags.event_log = "";
  base::Diagnostics diagnostics;
  std::optional<experiment::SimInputs> inputs = experiment::load_sim_inputs(flags, diagnostics);
  if (!inputs) return diagnostics.first_error();
  if (is_first_seed) {
    print_notes(*inputs, options);
  } else {
    inputs->spec.outputs = {};
  }
  return SimRun(std::move(*inputs), flags, options, show, begin).run();
}

}  // namespace nexa::cli
