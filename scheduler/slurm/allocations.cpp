// What running jobs hold under the policy `slurm`: nodes, shares of limits, and usage.

#include <algorithm>
#include <cmath>

#include "scheduler/pass.hpp"
#include "scheduler/slurm/slurm_scheduler.hpp"

namespace nexa::scheduler {
namespace {

constexpr std::size_t index_of(core::LimitedResource resource) {
  return static_cast<std::size_t>(resource);
}

core::Resources amount_held_on(const JobShape& shape, const core::Resources& capacity,
                               std::uint32_t slots) {
  if (shape.is_exclusive || capacity.cores == 1) return capacity;
  return shape.per_slot * slots + shape.per_node;
}

}  // namespace

SlurmScheduler::Amounts SlurmScheduler::amounts_of(const JobGroup& group,
                                                   const Selection& selection) const {
  std::uint64_t cpus = 0;
  std::uint64_t gpus = 0;
  std::uint64_t memory_kib = 0;
  for (const auto& [node, slots] : selection) {
    const core::Resources held = amount_held_on(group.shape, capacities_[node], slots);
    cpus += held.cores;
    gpus += held.gpus;
    // An exclusive job is charged for the memory that it has asked for.
    memory_kib += group.shape.per_slot.memory_kib * slots + group.shape.per_node.memory_kib;
  }
  return {1, cpus, memory_kib >> 10U, selection.size(), gpus};
}

const core::SiteLimit* SlurmScheduler::reached_limit(const JobGroup& group,
                                                     const Amounts& amounts) const {
  for (const std::uint32_t index : group.choice->enforced_limits) {
    const core::SiteLimit& limit = site_->limits[index];
    if (used_[index] + amounts[index_of(limit.resource)] > limit.most) return &limit;
  }
  return nullptr;
}

/// By the least that the job would hold.
const core::SiteLimit* SlurmScheduler::reached_limit(const JobGroup& group) const {
  if (group.choice->enforced_limits.empty()) return nullptr;
  const JobShape& shape = group.shape;
  const core::Resources all = shape.per_slot * shape.slots + shape.per_node * shape.min_nodes;
  return reached_limit(group, {1, all.cores, all.memory_kib >> 10U, shape.min_nodes, all.gpus});
}

void SlurmScheduler::apply_reservations(const JobGroup& group, core::Time now,
                                        NodeMask& nodes) const {
  for (std::size_t index = 0; index < reservation_nodes_.size(); ++index) {
    const core::Time start = core::at_seconds(site_->reservations[index].start_s);
    const core::Time end = core::at_seconds(site_->reservations[index].end_s);
    const bool is_closed =
        group.batch->reservation == index + 1
            ? now < start
            : now < end && now + group.time_limit > start && group.batch->reservation == 0;
    if (is_closed) nodes.subtract(reservation_nodes_[index].words());
  }
}

bool SlurmScheduler::select_now(const JobGroup& group, NodeMask& nodes) {
  nodes.intersect(with_free_cores_.words());
  return selector_.select(group.shape, nodes, nodes_, free_, selection_);
}

void SlurmScheduler::set_free(std::uint32_t node, const core::Resources& free) {
  free_[node] = free;
  with_free_cores_.set(node, free.cores != 0);
}

/// Starts the job on `selection_`.
void SlurmScheduler::start(Pass& pass, const JobGroup& group, JobSlot slot, core::SelectedBy by) {
  std::sort(selection_.begin(), selection_.end(),
            [](const SelectedNode& a, const SelectedNode& b) { return a.node < b.node; });
  Pieces& pieces = state_.scratch_pieces;
  pieces.clear();
  for (const auto& [node, slots] : selection_) {
    pieces.push_back(*state_.cluster.piece_of(core::NodeId{node}));
    pieces.back().slots_per_node = slots;
  }
  pass.start(slot, pieces, by);
  hold(slot, group, pass.now());
  started_.push_back(slot);
}

void SlurmScheduler::hold(JobSlot slot, const JobGroup& group, core::Time now) {
  const core::Time end = state_.jobs[slot].planned_end;
  auto place = std::upper_bound(holdings_.begin(), holdings_.end(), end,
                                [](core::Time time, const Holding& one) { return time < one.end; });
  place = holdings_.insert(place, selection_.size(), {});
  for (const auto& [node, slots] : selection_) {
    *place = {end, slot, node, amount_held_on(group.shape, capacities_[node], slots)};
    set_free(node, free_[node] - place++->amount);
  }
  const Amounts amounts = amounts_of(group, selection_);
  for (const std::uint32_t limit : group.choice->counted_limits) {
    used_[limit] += amounts[index_of(site_->limits[limit].resource)];
  }
  const core::SitePartition& partition = site_->partitions[group.choice->partition];
  double sum = 0;
  double largest = 0;
  using Resource = core::LimitedResource;
  for (const auto& [resource, weight] : {std::pair(Resource::cpus, partition.billing_per_cpu),
                                         {Resource::memory_mib, partition.billing_per_mib},
                                         {Resource::gpus, partition.billing_per_gpu},
                                         {Resource::nodes, partition.billing_per_node}}) {
    const double billing = weight * static_cast<double>(amounts[index_of(resource)]);
    sum += billing;
    largest = std::max(largest, billing);
  }
  const double billing =
      (site_->bills_largest_resource ? largest : sum) * group.batch->usage_factor;
  running_[slot] = {group.batch, group.choice, amounts, billing, now};
}

void SlurmScheduler::note_running(JobSlot slot, core::Time now) {
  state_.cluster.settle();
  refresh_nodes();
  const JobRecord& record = state_.jobs[slot];
  JobGroup group;
  describe(group, state_.cluster.request_class(record.request_class), record.job, 0);
  selection_.clear();
  for (const Piece& piece : record.pieces) {
    for (std::uint32_t node = piece.nodes.first; node <= piece.nodes.last; ++node) {
      const core::NodeId id = state_.cluster.classes()[piece.node_class].id_of(node);
      selection_.push_back({id.value, piece.slots_per_node});
    }
  }
  hold(slot, group, now);
}

void SlurmScheduler::note_other_limit(JobSlot slot) {
  for (Holding& holding : holdings_) {
    if (holding.slot == slot) holding.end = state_.jobs[slot].planned_end;
  }
  std::stable_sort(holdings_.begin(), holdings_.end(),
                   [](const Holding& a, const Holding& b) { return a.end < b.end; });
  has_unseen_change_ = true;
}

void SlurmScheduler::charge(RunningJob& job, core::Time until) {
  if (until <= job.charged_until) return;
  fair_share_.charge(job.choice->association, job.billing,
                     core::to_seconds(until - job.charged_until));
  job.charged_until = until;
}

void SlurmScheduler::note_end(JobSlot slot, core::Time now) {
  calculate_priorities(now);
  RunningJob job = running_.extract(slot).mapped();
  charge(job, now);
  for (const std::uint32_t limit : job.choice->counted_limits) {
    used_[limit] -= job.amounts[index_of(site_->limits[limit].resource)];
  }
  std::erase_if(holdings_, [&](const Holding& holding) {
    if (holding.slot == slot) set_free(holding.node, free_[holding.node] + holding.amount);
    return holding.slot == slot;
  });
  last_end_ = now;
  note_change(now, !site_->defers || job.is_preempted);
}

}  // namespace nexa::scheduler
