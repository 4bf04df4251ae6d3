#pragma once

#include <cstdint>

#include "core/time.hpp"
#include "scheduler/engine/engine_state.hpp"

namespace nexa::scheduler {

/// One look at the queue at one instant: what a backfill policy may do. All facts of the instant
/// have been applied before.
class Pass {
 public:
  Pass(EngineState& state, core::Time now) : state_(state), now_(now) {}

  [[nodiscard]] core::Time now() const { return now_; }

  /// Starts jobs in the order of the queue while they fit.
  void start_in_order();

  /// Starts jobs behind a head that does not fit, in the order of the backfill pass, where that
  /// leaves the head its reservation. Looks at `depth` jobs beside the head at the most; 0 means
  /// all.
  void backfill_around_head(std::uint64_t depth);

  /// For policies that plan reservations: gives new jobs the earliest hole in the plan, moves jobs
  /// to earlier holes if `compress` and a job has ended, and starts those whose time has come.
  void follow_plan(bool compress);

  // For a policy that chooses each job itself.
  [[nodiscard]] const JobTable& jobs() const { return state_.jobs; }
  [[nodiscard]] std::uint64_t free_cores() const { return state_.cluster.free_cores(); }
  [[nodiscard]] bool has_running_jobs() const { return !state_.running.empty(); }
  /// The waiting jobs of which each could start now, in the order of the queue.
  std::vector<core::JobId> jobs_that_fit();
  /// False if the job does not wait, or does not fit.
  bool try_start(core::JobId job);

  /// For the policy `slurm`: runs those of Slurm's schedulers that are due.
  void run_slurm() { state_.slurm->run(*this); }

 private:
  friend class SlurmScheduler;

  void scan_queue(const QueueEntry& head, std::uint64_t depth, std::vector<JobSlot>& started);
  bool has_room_for_pinned_job();
  void scan_kinds_with_room(const QueueEntry& head, std::vector<JobSlot>& started);
  void scan_fresh_jobs(const QueueEntry& head, std::vector<JobSlot>& started);
  bool try_backfill(const QueueEntry& entry, const QueueEntry& head);
  void start_anywhere(QueueEntry entry, core::SelectedBy selected_by);
  bool fits(const QueueEntry& entry);
  void start(JobSlot slot, Pieces& pieces, core::SelectedBy selected_by);

  EngineState& state_;
  core::Time now_;
};

}  // namespace nexa::scheduler
