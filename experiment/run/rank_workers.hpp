#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/os/worker_processes.hpp"
#include "base/os/workforce.hpp"
#include "core/result.hpp"
#include "tuner/rank_module.hpp"

namespace nexa::experiment {

/// The rank that mpirun gave to this process; nothing where no mpirun has started it.
std::optional<int> rank_of_environment();

/// The processes that mpirun has started, on any number of machines. Rank 0 makes requests; each
/// rank has a worker process of its own for them, so that what crashes costs one request.
class RankWorkers final : public base::Workforce {
 public:
  /// Starts a worker and joins the other ranks. Errors: `unsupported` where the program was built
  /// without MPI; `io`.
  static core::Result<std::unique_ptr<RankWorkers>> join(
      const base::WorkerProcesses::Handler& handler);
  /// Lets the other ranks go.
  ~RankWorkers() override;

  [[nodiscard]] bool is_first() const { return ranks_.rank() == 0; }
  /// Answers requests of rank 0 until that lets this one go.
  void serve();

  [[nodiscard]] std::size_t idle() const override;
  core::Result<void> ask(std::uint64_t id, const std::string& request) override;
  std::vector<Answer> wait(std::chrono::microseconds most) override;

 private:
  using Clock = std::chrono::steady_clock;
  /// What another rank does.
  struct Remote {
    std::optional<std::uint64_t> busy_with;
    Clock::time_point since;
    Clock::time_point heard;
    std::string answer;  ///< so far
    bool is_lost = false;
  };

  RankWorkers(const NexaRanks& ranks, std::unique_ptr<base::WorkerProcesses> own);
  bool receive(int& from, std::uint64_t& id, std::string& text);
  bool send(int to, std::uint64_t id, const std::string& text);
  void give_up_lost(std::vector<Answer>& answers);
  /// A run has taken so long.
  void learn(Clock::duration run);
  [[nodiscard]] std::chrono::microseconds look_interval() const;

  const NexaRanks& ranks_;
  std::unique_ptr<base::WorkerProcesses> own_;
  std::vector<Remote> remotes_;  ///< of rank 0; by rank, the first one unused
  Clock::duration typical_{};    ///< of late
  std::vector<Answer> undelivered_;
  std::string buffer_;
};

}  // namespace nexa::experiment
