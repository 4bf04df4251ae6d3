// Slurm's main scheduler: jobs start in priority order, and the first job that does not fit closes
// its partition. It may preempt.

#include <algorithm>
#include <tuple>

#include "scheduler/pass.hpp"
#include "scheduler/slurm/slurm_scheduler.hpp"

namespace nexa::scheduler {

void SlurmScheduler::run_main(Pass& pass, bool is_full) {
  // Reservations are queues of their own, after the partitions.
  const auto queue_of = [this](const JobGroup& group) {
    const std::uint32_t reservation = group.batch->reservation;
    return reservation == 0 ? group.choice->partition : site_->partitions.size() + reservation - 1;
  };
  std::vector<bool> is_open(site_->partitions.size() + site_->reservations.size());
  for (const auto& [key, group] : groups_) is_open[queue_of(group)] = true;
  auto open_queues = std::count(is_open.begin(), is_open.end(), true);
  const bool counts = !is_full && std::ssize(accrues_from_) > settings_.default_queue_depth;
  NodeMask open_nodes = up_;
  std::int64_t depth = 0;
  for (order_.begin(groups_, age_); !order_.empty() && open_queues != 0;) {
    const JobGroup& group = order_.group();
    const JobSlot slot = order_.job().slot;
    if (state_.jobs[slot].phase != Phase::waiting) {
      order_.next();
      continue;
    }
    if (counts && depth++ > settings_.default_queue_depth) return;
    const auto pass_over = [&] {
      counts && !group.batch->is_array ? order_.next() : order_.skip_group();
    };
    if (!is_open[queue_of(group)] || !group.fits_when_idle || reached_limit(group) != nullptr) {
      pass_over();
      continue;
    }
    allowed_ = group.eligible;
    apply_reservations(group, pass.now(), allowed_);
    if (!reservation_nodes_.empty() &&
        !selector_.select(group.shape, allowed_, nodes_, capacities_, selection_)) {
      pass_over();
      continue;
    }
    if (group.batch->reservation == 0) allowed_.intersect(open_nodes.words());
    scratch_ = allowed_;
    if (!select_now(group, scratch_)) {
      if (preempt_for(group, allowed_)) return;
      is_open[queue_of(group)] = false;
      --open_queues;
      if (group.batch->reservation == 0)
        open_nodes.subtract(partition_nodes_[group.choice->partition].words());
    } else if (reached_limit(group, amounts_of(group, selection_)) == nullptr) {
      start(pass, group, slot, core::SelectedBy::order);
      order_.next();
      continue;
    }
    pass_over();
  }
}

bool SlurmScheduler::may_preempt(const JobGroup& group, const RunningJob& victim) const {
  if (!victim.choice->is_preemptable) return false;
  if (site_->preemption == core::Preemption::by_partition) {
    return site_->partitions[victim.choice->partition].tier < group.tier;
  }
  const std::vector<std::uint32_t>& lower = group.batch->preempted_qos;
  return std::find(lower.begin(), lower.end(), victim.batch->qos) != lower.end();
}

/// Cancels the least important jobs that make room on these nodes. The next pass uses the room.
bool SlurmScheduler::preempt_for(const JobGroup& group, const NodeMask& nodes) {
  if (site_->preemption == core::Preemption::none) return false;
  std::set<JobSlot> candidates;
  for (const auto& [slot, job] : running_) {
    if (may_preempt(group, job)) candidates.insert(slot);
  }
  std::map<JobSlot, std::vector<Holding>> held;
  for (std::size_t i = 0; !candidates.empty() && i < holdings_.size(); ++i) {
    const Holding& holding = holdings_[i];
    if (nodes.contains(holding.node) && candidates.contains(holding.slot)) {
      held[holding.slot].push_back(holding);
    }
  }
  std::vector<JobSlot> victims;
  for (const auto& [slot, holdings] : held) victims.push_back(slot);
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
  future_ = free_;
  const auto fits = [&] {
    return selector_.select(group.shape, nodes, nodes_, future_, selection_);
  };
  const auto set_aside = [&](JobSlot slot) {
    for (const Holding& holding : held[slot]) future_[holding.node] += holding.amount;
  };
  std::size_t count = 0;
  for (bool is_enough = false; !is_enough; is_enough = fits()) {
    if (count == victims.size()) return false;
    set_aside(victims[count++]);
  }
  if (reached_limit(group, amounts_of(group, selection_)) != nullptr) return false;
  while (count-- != 0) {
    const JobSlot slot = victims[count];
    for (const Holding& holding : held[slot]) future_[holding.node] -= holding.amount;
    if (fits()) continue;
    set_aside(slot);
    if (std::exchange(running_.at(slot).is_preempted, true)) continue;
    const JobRecord& record = state_.jobs[slot];
    state_.commands.add(CancelReplica{record.job.id, record.replica, CancelReason::preempted});
  }
  return true;
}

}  // namespace nexa::scheduler
