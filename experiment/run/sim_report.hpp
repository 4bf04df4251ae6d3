#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "coordinator/run_records.hpp"
#include "core/model/outcome.hpp"
#include "core/model/platform.hpp"
#include "core/model/workload.hpp"
#include "experiment/run/sim_summary.hpp"
#include "formats/results/report.hpp"
#include "formats/results/report_reduce.hpp"
#include "scheduler/command.hpp"
#include "scheduler/recorder.hpp"
#include "simulator/results/result_sink.hpp"

namespace nexa::experiment {

/// Collects during a run what its report page shows: 24 bytes per job, and a bounded number of
/// bars. Both references must outlive the collector.
class ReportCollector final : public simulator::ResultSink, public scheduler::Recorder {
 public:
  /// Of a run that is validated, replicas are what is drawn.
  ReportCollector(const core::Platform& platform, const core::Workload& workload,
                  bool is_validated);

  void on_event(const scheduler::Event& /*event*/) override {}
  /// Notes which node groups a job is started on: outcomes name nodes, not cores on each.
  void on_step(core::Time now, std::span<const scheduler::Command> commands) override;
  void add(const core::JobOutcome& outcome) override;
  void add_replica(const coordinator::ReplicaRecord& replica) override;

  /// Everything for the page. `snippet` loads the run's data, or is empty.
  [[nodiscard]] formats::ReportData data(const RunSummary& summary, std::string snippet);

 private:
  using Shares = std::vector<formats::LaneShare>;
  [[nodiscard]] std::uint32_t number_of(std::uint32_t workload_index) const;
  [[nodiscard]] std::vector<double> gpu_share(const RunSummary& summary) const;
  void note_start(const scheduler::StartReplica& start);
  void add_cores(Shares& shares, const scheduler::NodeShare& nodes, const core::Request& request);

  const core::Platform& platform_;
  const core::Workload& workload_;
  bool is_validated_;
  std::vector<std::uint32_t> first_node_of_group_;
  std::unordered_map<std::uint32_t, Shares> running_;
  formats::GanttSampler bars_;
  /// The last run of a job from a log, for the chart of GPUs.
  struct Held {
    std::uint32_t job;
    std::uint32_t nodes;
    double start_s;
    double end_s;
  };
  std::vector<Held> held_;
  std::vector<double> waits_;
  std::vector<formats::SizedSlowdown> slowdowns_;
  core::Time latest_{};  ///< end of a replica
};

}  // namespace nexa::experiment
