#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/model/site.hpp"
#include "scheduler/explanation.hpp"
#include "scheduler/slurm/backfill_plan.hpp"
#include "scheduler/slurm/fair_share.hpp"
#include "scheduler/slurm/missing_nodes.hpp"
#include "scheduler/slurm/node_table.hpp"
#include "scheduler/slurm/priority_queue.hpp"
#include "scheduler/slurm/shared_nodes.hpp"

namespace nexa::scheduler {

struct EngineState;
class Pass;

/// The policy `slurm`: when slurmctld would start which job, and where. The engine keeps the jobs
/// and nodes and reports each change. `docs/tuning/slurm-model.md` describes the rules.
class SlurmScheduler {
 public:
  explicit SlurmScheduler(EngineState& state);

  /// Whether the job would fit on the idle cluster in one of its partitions.
  [[nodiscard]] bool can_ever_run(const RequestClass& request_class, const core::Job& job);
  void add(JobSlot slot, core::Time now);
  void remove(JobSlot slot);
  /// For a job that another policy has started.
  void note_running(JobSlot slot, core::Time now);
  void note_other_limit(JobSlot slot);
  /// After the engine has released the job's nodes.
  void note_end(JobSlot slot, core::Time now);
  void note_other_nodes() { nodes_are_stale_ = has_unseen_change_ = true; }

  /// Whether a pass is needed although no job waits.
  [[nodiscard]] bool has_suspended_jobs() const { return !suspended_.empty(); }
  /// Whether jobs may hold more cores than their nodes have. The engine then keeps no allocations.
  [[nodiscard]] bool overcommits() const { return overcommits_; }

  void run(Pass& pass);
  /// `core::never` while no pass could start a job.
  [[nodiscard]] core::Time next_wakeup(core::Time now) const;
  /// `out.decisive` is left as it is if resources are busy.
  void explain(JobSlot slot, core::Time now, Explanation& out);

 private:
  using Amounts = std::array<std::uint64_t, 5>;  ///< by `LimitedResource`

  /// When preemption gives a job its nodes.
  enum class Room : std::uint8_t { none, now, next_pass };
  struct RunningJob {
    const core::BatchClass* batch = nullptr;
    const core::BatchChoice* choice = nullptr;
    Amounts amounts{};
    double billing = 0;
    core::Time charged_until{};
    std::uint64_t limit_left_s = 0;  ///< as of `charged_until`
    bool is_preempted = false;       ///< it is about to end, or suspended
  };
  /// A periodic pass. It is left out while its outcome is known.
  struct Timer {
    core::Time first{};
    core::Duration period{};
    core::Time needed_from = core::never;

    [[nodiscard]] core::Time tick_from(core::Time time) const;
    [[nodiscard]] core::Time due() const { return tick_from(needed_from); }
  };

  // slurm_scheduler.cpp
  [[nodiscard]] const core::BatchClass& class_of(const core::Request& request) const;
  void describe(JobGroup& group, const RequestClass& request_class, const core::Job& job,
                std::size_t choice) const;
  [[nodiscard]] double size_factor(const JobGroup& group) const;
  [[nodiscard]] static JobGroup::Key key_of(const JobRecord& record, std::size_t choice);
  void enter_groups(JobSlot slot, core::Time now);
  void calculate_priorities(core::Time now);
  void update_priorities();
  void note_change(core::Time now, bool passes_at_once);
  void rest(Timer& timer, core::Time now, bool some_job_fits) const;

  // eligible_nodes.cpp
  void refresh_nodes();
  [[nodiscard]] NodeSet suitable_nodes(const JobGroup& group,
                                       const RequestClass& request_class) const;
  void find_nodes(JobGroup& group);
  void apply_reservations(const JobGroup& group, core::Time now, NodeSet& nodes) const;
  const NodeSet& with_room(const JobGroup& group, const NodeSet& nodes);
  [[nodiscard]] bool select_now(const JobGroup& group, const NodeSet& nodes);
  bool fits_in_trial(const JobShape& shape, const NodeSet& nodes);

  // allocations.cpp
  [[nodiscard]] Amounts amounts_of(const JobGroup& group, const Selection& selection) const;
  [[nodiscard]] const core::SiteLimit* reached_limit(const JobGroup& group, const Amounts& amounts,
                                                     const Selection* selection) const;
  [[nodiscard]] const core::SiteLimit* reached_limit(const JobGroup& group) const;
  [[nodiscard]] const core::SiteLimit* reached_limit(const JobGroup& group,
                                                     const Selection& selection) const;
  [[nodiscard]] bool shares_nodes(std::uint32_t limit) const;
  void prefer_counted_nodes(const JobGroup& group, const NodeSet& nodes);
  [[nodiscard]] double billing_of(const JobGroup& group, const Amounts& amounts) const;
  void start(Pass& pass, const JobGroup& group, JobSlot slot, core::SelectedBy by);
  void hold(JobSlot slot, const JobGroup& group, core::Time now);
  void charge(RunningJob& job, core::Time until);
  void count_down(RunningJob& job, std::uint64_t seconds);
  void move_holdings(JobSlot slot, core::Time end);

  // main_pass.cpp
  void run_main(Pass& pass, bool is_full);
  void start_as_recorded(Pass& pass);

  // preemption.cpp
  Room preempt_for(const JobGroup& group, const NodeSet& nodes, core::Time now);
  std::vector<JobSlot> find_victims(const JobGroup& group, const NodeSet& nodes);
  [[nodiscard]] Holding freed_by_preemption(Holding holding) const;
  void suspend(JobSlot slot, core::Time now, core::Duration expected);
  void set_planned_end(JobSlot slot, core::Time end);
  bool may_resume(JobSlot slot);
  void resume_jobs(core::Time now);
  [[nodiscard]] bool may_preempt(const JobGroup& group, const RunningJob& victim) const;
  [[nodiscard]] bool may_preempt_in_backfill(const JobGroup& group) const;

  // backfill_pass.cpp
  bool can_start(const JobGroup& group, const NodeSet& nodes);
  bool find_hopeful(core::Time now);
  bool find_unpromised(const JobGroup& group, core::Time from, const NodeSet& nodes);
  bool has_hopeful(std::uint32_t island, core::Time now);
  [[nodiscard]] std::uint32_t island_of(const JobGroup& group) const;
  void begin_plan(core::Time now);
  void run_backfill(Pass& pass);
  bool backfill_job(Pass& pass, JobGroup& group, JobSlot slot);
  [[nodiscard]] core::Time when_cores_suffice(const JobGroup& group) const;
  core::Time will_run(const JobGroup& group, core::Time now, core::Time latest);
  [[nodiscard]] core::Time rounded(core::Time time) const;

  EngineState& state_;
  std::shared_ptr<const core::Site> site_;
  core::SlurmSettings settings_;
  core::BatchClass unrestricted_;  ///< stands for class 0
  bool overcommits_ = false;
  bool has_pools_ = false;
  bool backfill_preempts_ = false;
  bool has_minute_limits_ = false;
  bool has_unrestricted_jobs_ = false;

  bool nodes_are_stale_ = true;
  bool has_unseen_change_ = false;  ///< one that was reported without its time
  NodeTable nodes_;
  std::uint32_t most_cores_ = 1;  ///< of a node
  std::uint64_t cluster_nodes_ = 0;
  std::uint64_t cluster_cpus_ = 0;
  NodeSet up_;
  std::vector<NodeSet> partition_nodes_;
  /// By partition, the first of those that share nodes with it, also through others. Their jobs
  /// cannot delay those of other islands.
  std::vector<std::uint32_t> islands_;
  std::vector<NodeSet> reservation_nodes_;
  MissingNodes missing_;

  JobGroups groups_;
  std::map<JobSlot, core::Time> accrues_from_;         ///< of the jobs in `groups_`
  std::set<std::pair<core::Time, JobSlot>> requeued_;  ///< not yet eligible again
  std::map<JobSlot, RunningJob> running_;
  std::vector<Holding> holdings_;          ///< by end
  std::vector<std::uint64_t> used_;        ///< by limit; where that counts minutes, in seconds
  std::vector<SharedNodes> shared_nodes_;  ///< by limit, where it `shares_nodes`
  std::vector<std::pair<JobSlot, core::Duration>> suspended_;  ///< with the rest of the time limit
  std::vector<JobSlot> recorded_starts_;  ///< have just arrived, before the period

  FairShare fair_share_;
  core::Time usage_due_;  ///< when the usage from before the period is added
  AgeTerm age_;
  core::Time next_calculation_{};
  Timer backfill_;
  Timer full_pass_;
  core::Time main_due_ = core::never;
  core::Time last_triggered_;
  core::Time last_end_ = core::never;
  core::Time last_change_{};

  // Of the current pass, and kept for their memory:
  PriorityOrder order_;
  Selection selection_;
  BackfillPlan plan_;
  NodeSet allowed_;
  NodeSet scratch_;
  NodeSet with_room_;
  NodeSet open_nodes_;
  /// By island, the groups that may still start a job in this cycle.
  std::vector<std::vector<JobGroup*>> hopeful_;
  std::vector<JobSlot> started_;
};

}  // namespace nexa::scheduler
