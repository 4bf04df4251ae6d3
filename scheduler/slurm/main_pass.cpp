// Slurm's main scheduler: jobs start in priority order, and the first job that does not fit closes
// its partition. It may preempt.

#include <algorithm>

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
  open_nodes_ = up_;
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
        !nodes_.select(group.shape, allowed_, NodeTable::Load::none, selection_)) {
      pass_over();
      continue;
    }
    if (group.batch->reservation == 0) allowed_.intersect(open_nodes_);
    const Room room =
        select_now(group, allowed_) ? Room::now : preempt_for(group, allowed_, pass.now());
    if (room == Room::next_pass) return;
    if (room == Room::none) {
      is_open[queue_of(group)] = false;
      --open_queues;
      if (group.batch->reservation == 0)
        open_nodes_.subtract(partition_nodes_[group.choice->partition]);
    } else if (reached_limit(group, selection_) == nullptr) {
      start(pass, group, slot, core::SelectedBy::order);
      order_.next();
      continue;
    }
    pass_over();
  }
}

/// Before the period, jobs arrive when they really started. They get their recorded nodes if those
/// have room, whatever the limits are.
void SlurmScheduler::start_as_recorded(Pass& pass) {
  for (const JobSlot slot : std::exchange(recorded_starts_, {})) {
    const JobGroup& group = groups_.at(key_of(state_.jobs[slot], 0));
    allowed_.assign_common(group.eligible, NodeSet(group.batch->recorded_nodes));
    JobShape spread = group.shape;
    spread.min_nodes =
        std::clamp(allowed_.size(), spread.min_nodes, std::min(spread.max_nodes, spread.slots));
    if (nodes_.select(spread, allowed_, NodeTable::Load::current, selection_) ||
        select_now(group, group.eligible))
      start(pass, group, slot, core::SelectedBy::order);
  }
}

}  // namespace nexa::scheduler
