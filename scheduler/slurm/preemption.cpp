// Preemption under the policy `slurm`: victims are requeued, cancelled or suspended.

#include <algorithm>
#include <tuple>

#include "scheduler/pass.hpp"
#include "scheduler/slurm/slurm_scheduler.hpp"

namespace nexa::scheduler {

bool SlurmScheduler::may_preempt(const JobGroup& group, const RunningJob& victim) const {
  if (!victim.choice->is_preemptable) return false;
  if (site_->preemption == core::Preemption::by_partition) {
    return site_->partitions[victim.choice->partition].tier < group.tier;
  }
  const std::vector<std::uint32_t>& lower = group.batch->preempted_qos;
  return std::find(lower.begin(), lower.end(), victim.batch->qos) != lower.end();
}

/// False if no job can be its victim, which allows the same shortcuts as without preemption.
bool SlurmScheduler::may_preempt_in_backfill(const JobGroup& group) const {
  if (!backfill_preempts_) return false;
  if (site_->preemption != core::Preemption::by_partition)
    return !group.batch->preempted_qos.empty();
  return std::ranges::any_of(site_->partitions,
                             [&](const core::SitePartition& one) { return one.tier < group.tier; });
}

/// A suspended job keeps its memory and its GPUs.
Holding SlurmScheduler::freed_by_preemption(Holding holding) const {
  if (running_.at(holding.slot).choice->preempt_mode == core::PreemptMode::suspend)
    holding.amount = {holding.amount.cores, 0, 0};
  return holding;
}

/// The least important jobs that make room on these nodes; `selection_` says where. Empty if there
/// are none.
std::vector<JobSlot> SlurmScheduler::find_victims(const JobGroup& group, const NodeSet& nodes) {
  std::map<JobSlot, std::vector<Holding>> freed;
  std::vector<JobSlot> victims;
  for (const auto& [slot, job] : running_) {
    if (!may_preempt(group, job)) continue;
    victims.push_back(slot);
    freed.try_emplace(slot);
  }
  if (victims.empty()) return {};
  for (const Holding& holding : holdings_) {
    const auto victim = freed.find(holding.slot);
    if (victim != freed.end()) victim->second.push_back(freed_by_preemption(holding));
  }
  const auto importance = [this](JobSlot slot) {
    const RunningJob& job = running_.at(slot);
    const bool by_qos = site_->preemption == core::Preemption::by_qos;
    return std::tuple(
        !job.is_preempted,
        by_qos ? job.batch->qos_factor : site_->partitions[job.choice->partition].tier,
        job.amounts[static_cast<std::size_t>(core::LimitedResource::nodes)],
        state_.jobs[slot].arrival);
  };
  std::sort(victims.begin(), victims.end(),
            [&](JobSlot a, JobSlot b) { return importance(a) < importance(b); });
  nodes_.begin_trial(group.shape, nodes);
  const auto set_aside = [&](JobSlot slot) {
    for (const Holding& holding : freed[slot]) nodes_.remove_in_trial(holding);
  };
  std::size_t count = 0;
  for (bool is_enough = false; !is_enough; is_enough = fits_in_trial(group.shape, nodes)) {
    if (count == victims.size()) return {};
    set_aside(victims[count++]);
  }
  if (reached_limit(group, selection_) != nullptr) return {};
  std::vector<JobSlot> needed;
  while (count-- != 0) {
    for (const Holding& holding : freed[victims[count]]) nodes_.restore_in_trial(holding);
    if (fits_in_trial(group.shape, nodes)) continue;
    set_aside(needed.emplace_back(victims[count]));
  }
  fits_in_trial(group.shape, nodes);
  // With fewer victims the job may get other nodes, which its limits may not count yet.
  if (site_->counts_nodes_once && reached_limit(group, selection_) != nullptr) return {};
  return needed;
}

SlurmScheduler::Room SlurmScheduler::preempt_for(const JobGroup& group, const NodeSet& nodes,
                                                 core::Time now) {
  if (site_->preemption == core::Preemption::none) return Room::none;
  const std::vector<JobSlot> victims = find_victims(group, nodes);
  Room room = victims.empty() ? Room::none : Room::now;
  for (const JobSlot slot : victims) {
    RunningJob& job = running_.at(slot);
    if (job.choice->preempt_mode == core::PreemptMode::suspend) continue;
    room = Room::next_pass;
    if (std::exchange(job.is_preempted, true)) continue;
    const JobRecord& record = state_.jobs[slot];
    const bool returns = job.choice->preempt_mode == core::PreemptMode::requeue;
    state_.commands.add(
        CancelReplica{record.job.id, record.replica,
                      returns ? CancelReason::preempted : CancelReason::job_cancelled});
  }
  if (room != Room::now) return room;
  for (const JobSlot slot : victims) suspend(slot, now, group.time_limit);
  return room;
}

void SlurmScheduler::set_planned_end(JobSlot slot, core::Time end) {
  JobRecord& record = state_.jobs[slot];
  state_.running.erase({record.planned_end, slot, record.cores});
  record.planned_end = end;
  state_.running.insert({end, slot, record.cores});
}

/// The job keeps its holdings, so that only a job that may preempt it gets its cores.
void SlurmScheduler::suspend(JobSlot slot, core::Time now, core::Duration expected) {
  RunningJob& job = running_.at(slot);
  if (std::exchange(job.is_preempted, true)) return;
  const JobRecord& record = state_.jobs[slot];
  charge(job, now);
  job.charged_until = core::never;
  suspended_.emplace_back(slot, record.planned_end - now);
  move_holdings(slot, record.planned_end + expected);
  set_planned_end(slot, core::never);
  state_.commands.add(SuspendReplica{record.job.id, record.replica, true});
}

/// Whether the jobs that are not suspended leave this one its cores.
bool SlurmScheduler::may_resume(JobSlot slot) {
  const std::uint32_t jobs_per_core = running_.at(slot).choice->jobs_per_core;
  return std::all_of(holdings_.begin(), holdings_.end(), [&](const Holding& own) {
    if (own.slot != slot) return true;
    scratch_.clear();
    scratch_.append(own.nodes);
    nodes_.begin_trial({.per_slot = {own.amount.cores, 0, 0},
                        .per_node = {},
                        .max_slots_per_node = 1,
                        .pool = own.pool,
                        .jobs_per_core = jobs_per_core,
                        .is_shared = own.is_shared},
                       scratch_);
    for (const Holding& other : holdings_) {
      const bool overlaps =
          other.nodes.first <= own.nodes.last && own.nodes.first <= other.nodes.last;
      if (overlaps && other.slot != MissingNodes::slot && running_.at(other.slot).is_preempted)
        nodes_.remove_in_trial(other);
    }
    return nodes_.slots_in_trial() == own.nodes.size();
  });
}

/// Last suspended first, since that job may have suspended the others.
void SlurmScheduler::resume_jobs(core::Time now) {
  for (std::size_t index = suspended_.size(); index-- != 0;) {
    const auto [slot, time_left] = suspended_[index];
    if (!may_resume(slot)) continue;
    suspended_.erase(suspended_.begin() + static_cast<std::ptrdiff_t>(index));
    RunningJob& job = running_.at(slot);
    job.is_preempted = false;
    job.charged_until = now;
    move_holdings(slot, now + time_left);
    set_planned_end(slot, now + time_left);
    state_.commands.add(SuspendReplica{state_.jobs[slot].job.id, state_.jobs[slot].replica, false});
  }
}

}  // namespace nexa::scheduler
