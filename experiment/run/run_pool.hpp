#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "base/os/worker_processes.hpp"
#include "core/result.hpp"
#include "experiment/run/rank_workers.hpp"

namespace nexa::experiment {

/// Makes numbered runs side by side: on the ranks if mpirun has started this process, else in
/// worker processes. Results are taken in the order of their numbers, so what is made of them does
/// not depend on who ran them.
class RunPool {
 public:
  using Run = std::function<core::Result<std::string>(std::size_t number)>;
  /// False: no further runs are started. Those that have begun are waited for, and taken too.
  using Take = std::function<bool(std::size_t number, const core::Result<std::string>& result)>;
  /// A signal to pass on to the workers, or 0. It is asked often.
  using PendingSignal = std::function<int()>;

  /// `workers`: 0 is one per core. No other thread may be running. Errors: those of
  /// `RankWorkers::join`.
  static core::Result<std::unique_ptr<RunPool>> start(std::size_t workers, std::size_t runs,
                                                      Run run);

  /// Whether this is a rank other than the first, which must call `serve` instead of `run_all`.
  static bool is_helper() { return rank_of_environment().value_or(0) != 0; }
  void serve() { ranks_->serve(); }

  /// Whether the runs are made one by one in this process.
  [[nodiscard]] bool is_serial() const { return !ranks_ && !processes_; }
  void run_all(const Take& take, const PendingSignal& pending_signal = {});

 private:
  RunPool(std::size_t runs, Run run);

  std::size_t runs_;
  Run run_;
  base::WorkerProcesses::Handler handler_;
  std::unique_ptr<RankWorkers> ranks_;
  std::unique_ptr<base::WorkerProcesses> processes_;
};

}  // namespace nexa::experiment
