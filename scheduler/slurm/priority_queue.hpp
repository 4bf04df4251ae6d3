#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <tuple>
#include <vector>

#include "core/model/site.hpp"
#include "scheduler/queue/job_table.hpp"
#include "scheduler/slurm/node_selection.hpp"
#include "scheduler/slurm/node_set.hpp"

namespace nexa::scheduler {

struct QueuedJob {
  core::Time accrues_from{};  ///< for the age factor
  core::Time submit{};
  std::uint64_t arrival = 0;
  JobSlot slot = 0;

  friend constexpr auto operator<=>(const QueuedJob&, const QueuedJob&) = default;
};

/// Waiting jobs that differ only in their age, in one partition. Their order never changes, so a
/// pass merges a few groups instead of sorting all jobs, and one test answers for a whole group.
struct JobGroup {
  /// Request class, slots, time limit, user, and position in `BatchClass::choices`.
  using Key = std::tuple<std::uint32_t, std::uint32_t, core::Duration, std::uint32_t, std::size_t>;

  std::deque<QueuedJob> jobs;  ///< sorted
  const core::BatchClass* batch = nullptr;
  const core::BatchChoice* choice = nullptr;
  std::uint32_t request_class = 0;
  std::uint32_t user = 0;
  core::Duration time_limit{};
  JobShape shape;
  NodeSet eligible;  ///< nodes that are up and could host a slot
  bool fits_when_idle = false;
  // Lower bounds on the nodes and the free cores of the cluster that a job needs.
  std::uint32_t least_nodes = 1;
  std::int64_t least_cores = 0;
  std::uint32_t tier = 0;
  double fixed_priority = 0;  ///< all terms but age and fair share
  double base_priority = 0;   ///< with fair share

  // Of the current backfill cycle:
  core::Time earliest_start{};  ///< of the next job; `core::never`: none can be planned
  std::uint32_t planned = 0;
};

using JobGroups = std::map<JobGroup::Key, JobGroup>;

/// The age term of priorities, as of their last calculation.
struct AgeTerm {
  core::Time calculated{};
  core::Duration max_age{};
  double weight = 0;

  [[nodiscard]] std::uint32_t priority_of(const JobGroup& group, const QueuedJob& job) const {
    const core::Duration age = std::clamp(calculated - job.accrues_from, core::Duration{}, max_age);
    const double share = static_cast<double>(age.count()) / static_cast<double>(max_age.count());
    return static_cast<std::uint32_t>(
        std::clamp(group.base_priority + weight * share, 1.0, static_cast<double>(UINT32_MAX)));
  }
};

/// Walks through waiting jobs in Slurm's order: members of reservations, partition tier, priority,
/// submission. A job comes after all that its QOS may be preempted by. The groups must not change
/// meanwhile.
class PriorityOrder {
 public:
  explicit PriorityOrder(bool sorts_by_preemption) : sorts_by_preemption_(sorts_by_preemption) {}

  void begin(JobGroups& groups, const AgeTerm& age) {
    age_ = age;
    heap_.clear();
    deferred_.clear();
    preemptors_.clear();
    for (auto& [key, group] : groups) {
      (sorts_by_preemption_ ? deferred_ : heap_).push_back(cursor_at(group, 0));
      if (sorts_by_preemption_) count_preemptor(group, 1);
    }
    admit_deferred();
  }

  [[nodiscard]] bool empty() const { return heap_.empty(); }
  [[nodiscard]] JobGroup& group() const { return *heap_.front().group; }
  [[nodiscard]] const QueuedJob& job() const { return group().jobs[heap_.front().index]; }
  [[nodiscard]] std::uint32_t priority() const {
    return static_cast<std::uint32_t>(heap_.front().rank);
  }
  [[nodiscard]] bool is_last_of_group() const {
    return heap_.front().index + 1 == group().jobs.size();
  }

  void next() {
    if (is_last_of_group()) return skip_group();
    std::pop_heap(heap_.begin(), heap_.end());
    heap_.back() = cursor_at(*heap_.back().group, heap_.back().index + 1);
    std::push_heap(heap_.begin(), heap_.end());
  }
  void skip_group() {
    std::pop_heap(heap_.begin(), heap_.end());
    const JobGroup& done = *heap_.back().group;
    heap_.pop_back();
    if (!deferred_.empty() && (count_preemptor(done, -1) || heap_.empty())) admit_deferred();
  }

 private:
  struct Cursor {
    std::uint64_t rank;  ///< reservation, tier and priority, from the highest bits down
    core::Time submit;
    std::uint64_t arrival;
    JobGroup* group;
    std::size_t index;

    /// Whether `a` is later.
    friend bool operator<(const Cursor& a, const Cursor& b) {
      if (a.rank != b.rank) return a.rank < b.rank;
      return std::tie(b.submit, b.arrival, b.group->choice) <
             std::tie(a.submit, a.arrival, a.group->choice);
    }
  };

  [[nodiscard]] Cursor cursor_at(JobGroup& group, std::size_t index) const {
    const QueuedJob& job = group.jobs[index];
    const std::uint64_t rank = std::uint64_t{group.batch->reservation != 0} << 63U |
                               std::uint64_t{group.tier} << 32U | age_.priority_of(group, job);
    return {rank, job.submit, job.arrival, &group, index};
  }

  /// Returns whether some QOS has no preemptor left.
  bool count_preemptor(const JobGroup& group, int change) {
    bool is_last = false;
    for (const std::uint32_t qos : group.batch->preempted_qos) {
      if (qos != group.batch->qos && (preemptors_[qos] += change) == 0) is_last = true;
    }
    return is_last;
  }

  void admit_deferred() {
    std::erase_if(deferred_, [this](const Cursor& cursor) {
      if (preemptors_[cursor.group->batch->qos] != 0) return false;
      heap_.push_back(cursor);
      return true;
    });
    if (heap_.empty()) heap_.swap(deferred_);  // these QOS preempt each other
    std::make_heap(heap_.begin(), heap_.end());
  }

  bool sorts_by_preemption_;
  AgeTerm age_;
  std::vector<Cursor> heap_;
  std::vector<Cursor> deferred_;
  std::map<std::uint32_t, int> preemptors_;  ///< groups that are yet to come, by preempted QOS
};

}  // namespace nexa::scheduler
