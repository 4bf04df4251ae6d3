#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>

#include "experiment/run/sim_outputs.hpp"
#include "experiment/run/sim_summary.hpp"
#include "experiment/run/simulate.hpp"
#include "simulator/run/simulation.hpp"

namespace nexa::experiment {

/// One simulation from valid inputs to its output files. Call the three steps in order.
class SimRun {
 public:
  using Clock = std::chrono::steady_clock;

  /// `begin` is when the reading of the inputs began. `flags` must outlive this.
  SimRun(SimInputs inputs, const SimFlags& flags, Clock::time_point begin);

  /// Once `stop` is set, the run ends early and writes partial results. It must outlive this.
  core::Result<void> open_outputs(std::atomic<bool>& stop);
  simulator::SimulationResult simulate(std::function<void(const simulator::Progress&)> progress,
                                       Cleanup cleanup);
  /// The summary refers to `result` and to this object.
  core::Result<RunSummary> write_results(const simulator::SimulationResult& result);
  [[nodiscard]] double write_s() const { return write_s_; }

 private:
  SimInputs inputs_;
  const SimFlags& flags_;
  Clock::time_point begin_;
  double read_s_;
  double simulate_s_ = 0;
  double write_s_ = 0;
  formats::RunMeta meta_;
  std::atomic<bool>* stop_ = nullptr;
  std::unique_ptr<SimOutputs> outputs_;
};

}  // namespace nexa::experiment
