#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/model/workload.hpp"

namespace nexa::simulator {

/// Holds submitted jobs back until their dependencies are met and their throttles have room. Jobs
/// are positions in the workload.
class JobGates {
 public:
  explicit JobGates(const core::Workload& workload);

  /// False if no job is ever held back; the other members must not be used then.
  [[nodiscard]] bool exist() const { return !jobs_.empty(); }

  void submit(std::uint32_t job, core::Time now);
  void note_start(std::uint32_t job, core::Time now) { meet(job, true, now); }
  /// However it has ended, also without a start.
  void note_end(std::uint32_t job, core::Time now);

  /// When one of the next two may return a job; `core::never` if that needs another job's end.
  [[nodiscard]] core::Time next_time() const {
    return std::min(first_of(due_), first_of(withdrawn_));
  }
  std::optional<std::uint32_t> take_eligible(core::Time now);
  /// A job that was eligible before `now` and has not ended, and that its user cancels.
  std::optional<std::uint32_t> take_withdrawn(core::Time now);
  [[nodiscard]] bool is_held(std::uint32_t job) const { return jobs_[job].unmet != released; }
  /// Whether the workload has the next run of the job, which must then not be requeued.
  [[nodiscard]] bool has_rerun(std::uint32_t job) const { return jobs_[job].has_rerun; }

 private:
  static constexpr std::uint32_t released = UINT32_MAX;
  struct Job {
    core::Time not_before{};
    core::Time withdrawn = core::never;
    std::uint32_t unmet = 1;     ///< dependencies, and the submission
    std::uint32_t throttle = 0;  ///< from 1
    bool has_started = false;
    bool has_rerun = false;
  };
  struct Room {
    std::uint32_t free = 0;
    std::set<std::uint32_t> waiting;
  };

  using Agenda = std::set<std::pair<core::Time, std::uint32_t>>;

  static core::Time first_of(const Agenda& agenda) {
    return agenda.empty() ? core::never : agenda.begin()->first;
  }
  void meet(std::uint32_t job, bool on_start, core::Time now);
  void count_down(std::uint32_t job, core::Time not_before);

  std::vector<Job> jobs_;
  std::vector<core::Dependency> dependencies_;  ///< on other jobs, by `after`
  std::vector<Room> rooms_;                     ///< by throttle
  Agenda due_;
  Agenda withdrawn_;
};

}  // namespace nexa::simulator
