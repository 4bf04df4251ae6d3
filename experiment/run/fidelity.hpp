#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/model/workload.hpp"
#include "formats/results/report.hpp"

namespace nexa::experiment {

/// How well simulated waits match the recorded ones. Both count from when a job became eligible,
/// because holds and dependencies are inputs and would flatter the model, and only within the
/// period.
class Fidelity {
 public:
  /// Adds a run. `wait_s` is `SimulationResult::wait_s`.
  void add(const core::Workload& workload, std::span<const float> wait_s);

  /// True if no job has both waits.
  [[nodiscard]] bool empty() const { return groups_.empty() || groups_.front().jobs == 0; }
  /// Nothing if either wait is constant.
  [[nodiscard]] std::optional<double> correlation() const;
  /// All jobs, then each partition.
  [[nodiscard]] formats::ReportTable table() const;
  [[nodiscard]] std::vector<std::string> warnings() const;
  [[nodiscard]] nlohmann::ordered_json to_json() const;

 private:
  /// Sums over the jobs of all runs.
  struct Group {
    std::string name;
    double jobs = 0;
    double simulated_s = 0;
    double recorded_s = 0;
    double simulated_squares = 0;
    double recorded_squares = 0;
    double products = 0;

    void add(double simulated, double recorded);
    [[nodiscard]] std::optional<double> correlation() const;
    [[nodiscard]] bool matches() const;
  };
  /// Those with jobs, largest first, behind all jobs.
  [[nodiscard]] std::vector<Group> shown_groups() const;

  std::vector<Group> groups_;  ///< all jobs, then by partition
  double runs_ = 0;
  double missing_ = 0;  ///< jobs that ran in the record, but not in the simulation
};

/// Both waits over the time of submission, for the largest partitions.
std::vector<formats::WaitSeries> wait_series(const core::Workload& workload,
                                             std::span<const float> wait_s);

}  // namespace nexa::experiment
