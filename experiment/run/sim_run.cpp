#include "experiment/run/sim_run.hpp"

#include <sys/resource.h>
#include <utility>

#include "core/build_info.hpp"
#include "experiment/run/simulate.hpp"

namespace nexa::experiment {
namespace {

double seconds_since(SimRun::Clock::time_point begin) {
  return std::chrono::duration<double>(SimRun::Clock::now() - begin).count();
}

double peak_rss_mib() {
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  return static_cast<double>(usage.ru_maxrss) / 1024;
}

formats::RunMeta describe(const SimInputs& inputs, const SimFlags& flags) {
  formats::RunMeta meta;
  meta.format_version = "1";
  meta.command_line = flags.command_line;
  meta.config_yaml = config_yaml(inputs.spec);
  meta.policy = inputs.policies.text;
  meta.platform_name = inputs.platform.name;
  meta.workload_name = inputs.workload_name;
  meta.seed = inputs.spec.seed;
  meta.commit = core::build_commit();
  meta.version = core::build_version();
  meta.compiler = core::build_compiler();
  return meta;
}

}  // namespace

SimRun::SimRun(SimInputs inputs, const SimFlags& flags, Clock::time_point begin)
    : inputs_(std::move(inputs)),
      flags_(flags),
      begin_(begin),
      read_s_(seconds_since(begin)),
      meta_(describe(inputs_, flags)) {}

core::Result<void> SimRun::open_outputs(std::atomic<bool>& stop) {
  stop_ = &stop;
  // These two carry the digests at their front, so the digests are waited for. Other outputs
  // have them at the end, and by then they are ready.
  if (!inputs_.spec.outputs.hdf5.empty() || !flags_.event_log.empty()) {
    meta_.inputs = inputs_.digests();
  }
  auto outputs = SimOutputs::open(inputs_, flags_, meta_, stop);
  if (!outputs) return outputs.error();
  outputs_ = std::move(*outputs);
  return {};
}

simulator::SimulationResult SimRun::simulate(
    std::function<void(const simulator::Progress&)> progress, Cleanup cleanup) {
  const Clock::time_point begin = Clock::now();
  simulator::SimulationOptions options;
  options.results = outputs_->wants_jobs() ? outputs_.get() : nullptr;
  options.recorder = outputs_->recorder();
  options.journal = outputs_->journal();
  options.record_load = outputs_->wants_load();
  options.record_replicas = outputs_->wants_replicas();
  options.stop = stop_;
  options.progress = std::move(progress);
  if (outputs_->wants_jobs()) cleanup = Cleanup::at_once;  // writing them needs the memory
  simulator::SimulationResult result = experiment::simulate(inputs_, std::move(options), cleanup);
  simulate_s_ = seconds_since(begin);
  return result;
}

core::Result<RunSummary> SimRun::write_results(const simulator::SimulationResult& result) {
  const double wall_s = seconds_since(begin_);
  if (meta_.inputs.empty()) meta_.inputs = inputs_.digests();
  const Clock::time_point before_writing = Clock::now();
  const RunSummary summary{.result = result,
                           .workload = inputs_.workload,
                           .platform = inputs_.platform,
                           .meta = meta_,
                           .read_s = read_s_,
                           .simulate_s = simulate_s_,
                           .wall_s = wall_s,
                           .peak_rss_mib = peak_rss_mib(),
                           .files = outputs_->files(),
                           .complete = !result.stopped_early,
                           .inputs = &inputs_};
  if (auto status = outputs_->finish(summary); !status) return status.error();
  write_s_ = seconds_since(before_writing);
  return summary;
}

}  // namespace nexa::experiment
