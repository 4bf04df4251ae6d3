// Slurm's backfill scheduler. It plans jobs in priority order and starts those that fit now, also
// by preemption.
//
// The plan is discarded after each cycle, so jobs are planned only as long as a job that shares
// nodes with them could start now.

#include <algorithm>

#include "scheduler/pass.hpp"
#include "scheduler/slurm/slurm_scheduler.hpp"

namespace nexa::scheduler {
namespace {

/// Marks the groups that no cycle reaches, because `bf_max_job_test` jobs before them are certainly
/// tested. In a long queue, the plan would otherwise be made for them in vain.
void give_up_distant_groups(JobGroups& groups, PriorityOrder& order, const AgeTerm& age,
                            const core::SlurmSettings& settings, core::Time now) {
  if (settings.bf_max_job_part != 0 || settings.bf_max_job_user != 0) return;
  order.begin(groups, age);
  for (auto& [key, group] : groups) group.earliest_start = core::never;
  for (std::int64_t tested = 0; !order.empty() && tested < settings.bf_max_job_test;) {
    JobGroup& group = order.group();
    group.earliest_start = now;
    const bool may_be_skipped = group.batch->is_array || group.batch->choices.size() > 1 ||
                                !group.batch->licenses.empty() ||
                                !group.choice->enforced_limits.empty();
    tested += may_be_skipped ? 0 : 1;
    may_be_skipped ? order.skip_group() : order.next();
  }
}

}  // namespace

core::Time SlurmScheduler::rounded(core::Time time) const {
  const core::Duration resolution = core::seconds(settings_.bf_resolution);
  // The grid is aligned to the Unix epoch, which has no relation to the timers.
  const auto offset =
      static_cast<std::int64_t>(site_->main_phase * static_cast<double>(resolution.count()));
  return time - (time.time_since_epoch() + core::Duration{offset}) % resolution;
}

/// On free resources, or on those of jobs that it may preempt. `selection_` says where.
bool SlurmScheduler::can_start(const JobGroup& group, const NodeSet& nodes) {
  return select_now(group, nodes) ||
         (may_preempt_in_backfill(group) && !find_victims(group, nodes).empty());
}

/// Collects the groups that have a job which could start now.
bool SlurmScheduler::find_hopeful(core::Time now) {
  hopeful_.resize(islands_.size());
  for (std::vector<JobGroup*>& groups : hopeful_) groups.clear();
  bool is_found = false;
  for (auto& [key, group] : groups_) {
    group.earliest_start = now;
    group.planned = 0;
    if ((group.least_cores > nodes_.free_cores() && !may_preempt_in_backfill(group)) ||
        !group.fits_when_idle || reached_limit(group) != nullptr)
      continue;
    allowed_ = group.eligible;
    apply_reservations(group, now, allowed_);
    if (can_start(group, allowed_) && reached_limit(group, selection_) == nullptr) {
      hopeful_[island_of(group)].push_back(&group);
      is_found = true;
    }
  }
  return is_found;
}

/// Sets `allowed_` to those of `nodes` that the plan leaves to a job that starts at `from`. False
/// if they are too few.
bool SlurmScheduler::find_unpromised(const JobGroup& group, core::Time from, const NodeSet& nodes) {
  if (group.batch->reservation == 0)
    return plan_.find_free(from, from + group.time_limit, nodes, group.least_nodes, allowed_);
  allowed_ = nodes;
  return true;
}

std::uint32_t SlurmScheduler::island_of(const JobGroup& group) const {
  return islands_[group.choice->partition];
}

bool SlurmScheduler::has_hopeful(std::uint32_t island, core::Time now) {
  for (std::vector<JobGroup*>& groups = hopeful_[island]; !groups.empty(); groups.pop_back()) {
    const JobGroup& group = *groups.back();
    if (group.earliest_start != now) continue;
    const NodeSet& nodes =
        may_preempt_in_backfill(group) ? group.eligible : with_room(group, group.eligible);
    if (find_unpromised(group, now, nodes) && can_start(group, allowed_)) return true;
  }
  return false;
}

void SlurmScheduler::begin_plan(core::Time now) {
  plan_.reset(rounded(now), rounded(now + core::seconds(settings_.bf_window * 60)), up_);
  for (std::size_t index = 0; index < reservation_nodes_.size(); ++index) {
    const auto [start, end] = site_->reservations[index].occurrence(now);
    if (end > now) plan_.reserve(start, end, reservation_nodes_[index]);
  }
}

void SlurmScheduler::run_backfill(Pass& pass) {
  begin_plan(pass.now());
  std::map<std::uint32_t, std::int64_t> of_user;
  std::vector<std::int64_t> of_partition(site_->partitions.size());
  const auto exceeds = [](std::int64_t& count, std::int64_t most) {
    return most != 0 && count++ >= most;
  };
  std::int64_t tested = 0;
  bool may_have_changed = false;
  std::uint32_t island = 0;
  if (std::ssize(accrues_from_) > settings_.bf_max_job_test)
    give_up_distant_groups(groups_, order_, age_, settings_, pass.now());
  bool is_worthwhile = false;
  for (std::uint32_t one = 0; one < hopeful_.size(); ++one)
    is_worthwhile = has_hopeful(one, pass.now()) || is_worthwhile;
  if (!is_worthwhile) return;
  order_.begin(groups_, age_);
  while (!order_.empty() && tested < settings_.bf_max_job_test) {
    if (std::exchange(may_have_changed, false) && !has_hopeful(island, pass.now()) &&
        std::ranges::all_of(hopeful_, [](const auto& groups) { return groups.empty(); }))
      return;
    JobGroup& group = order_.group();
    island = island_of(group);
    const JobSlot slot = order_.job().slot;
    const bool is_array_done =
        group.batch->is_array &&
        (group.earliest_start == core::never ||
         group.planned > std::max<std::int64_t>(settings_.bf_max_job_array_resv - 1, 0));
    const bool is_skipped =
        is_array_done || reached_limit(group) != nullptr ||
        exceeds(of_partition[group.choice->partition], settings_.bf_max_job_part) ||
        exceeds(of_user[group.user], settings_.bf_max_job_user);
    if (!is_skipped && state_.jobs[slot].phase == Phase::waiting) {
      ++tested;
      may_have_changed = group.earliest_start != core::never;
      if (hopeful_[island].empty()) {
        ++group.planned;
      } else if (may_have_changed && !backfill_job(pass, group, slot)) {
        group.earliest_start = core::never;
      }
      const std::int64_t most = settings_.bf_max_job_start;
      if (most != 0 && std::ssize(started_) >= most) return;
    }
    if (is_skipped || order_.is_last_of_group()) {
      group.earliest_start = core::never;
      may_have_changed = true;
    }
    is_skipped ? order_.skip_group() : order_.next();
  }
}

/// Starts the job or reserves nodes for it. False if neither is possible within the window.
bool SlurmScheduler::backfill_job(Pass& pass, JobGroup& group, JobSlot slot) {
  const core::Time now = pass.now();
  const core::Time horizon = now + core::seconds(settings_.bf_window * 60);
  const NodeSet& pool =
      group.batch == &unrestricted_ ? up_ : partition_nodes_[group.choice->partition];
  const bool is_member = group.batch->reservation != 0;
  const core::Time not_before = may_preempt_in_backfill(group) ? now : when_cores_suffice(group);
  for (core::Time from = group.earliest_start, later{}; from <= horizon; from = later) {
    later = is_member ? core::never : plan_.next_release(from, from + group.time_limit, pool);
    const core::Time latest = is_member ? now : std::min(later, horizon);
    if (latest < not_before || !find_unpromised(group, from, group.eligible)) continue;
    if (from == now) apply_reservations(group, now, allowed_);
    const core::Time start_at = std::max(from, will_run(group, now, latest));
    if (start_at == core::never) continue;
    const bool preempts = start_at == now && backfill_preempts_ && !select_now(group, allowed_);
    const Room room = preempts ? preempt_for(group, allowed_, now) : Room::now;
    if (room == Room::none) return false;
    if (start_at == now && !preempts) prefer_counted_nodes(group, allowed_);
    if (reached_limit(group, selection_) != nullptr) return false;
    group.earliest_start = from;
    if (start_at == now && room == Room::now) {
      start(pass, group, slot, core::SelectedBy::backfill);
      return true;
    }
    scratch_.clear();
    for (const NodeShare& selected : selection_) scratch_.append(selected.nodes);
    const core::Time begin = rounded(start_at);
    const core::Time end = std::max(rounded(start_at + group.time_limit),
                                    begin + core::seconds(settings_.bf_resolution));
    if (plan_.is_free(begin, end, scratch_)) {
      plan_.reserve(begin, end, scratch_);
      ++group.planned;
      return true;
    }
    if (start_at > from) later = start_at;
  }
  return false;
}

/// A lower bound on the result of `will_run`.
core::Time SlurmScheduler::when_cores_suffice(const JobGroup& group) const {
  core::Time time{};
  std::int64_t cores = nodes_.free_cores();
  for (auto next = holdings_.begin(); cores < group.least_cores && next != holdings_.end();
       ++next) {
    cores += std::int64_t{next->amount.cores} * next->nodes.size();
    time = next->end;
  }
  return time;
}

/// When the job fits on `allowed_` if running jobs use their whole limits; `selection_` says where.
/// `core::never` if that is after `latest`. Like Slurm, it ends jobs in batches that double in
/// length, so the time may be later than necessary. Jobs that it may preempt count as ended.
core::Time SlurmScheduler::will_run(const JobGroup& group, core::Time now, core::Time latest) {
  const JobShape& shape = group.shape;
  if (allowed_.size() < shape.min_nodes) return core::never;
  nodes_.begin_trial(shape, allowed_);
  const auto fits = [&] { return fits_in_trial(shape, allowed_); };
  if (fits()) return now;
  const bool preempts = may_preempt_in_backfill(group);
  const auto is_victim = [&](const Holding& holding) {
    return preempts && holding.slot != MissingNodes::slot &&
           may_preempt(group, running_.at(holding.slot));
  };
  if (preempts) {
    for (const Holding& holding : holdings_) {
      if (is_victim(holding)) nodes_.remove_in_trial(freed_by_preemption(holding));
    }
    if (fits()) return now;
  }
  core::Duration window = core::seconds(30);
  core::Time base = core::never;
  core::Time last = core::never;
  for (auto next = holdings_.begin(); next != holdings_.end();) {
    const Holding& first = *next;
    if (first.end > latest && nodes_.slots_in_trial() < shape.slots) return core::never;
    bool frees_something = false;
    for (; next != holdings_.end() && next->slot == first.slot && next->end == first.end; ++next) {
      Holding rest = *next;
      if (is_victim(rest)) rest.amount -= freed_by_preemption(rest).amount;
      if (rest.amount != core::Resources{} && nodes_.remove_in_trial(rest)) frees_something = true;
    }
    if (!frees_something) continue;
    if (first.end > latest) return core::never;
    last = std::max(first.end, now + core::Duration{1});
    if (base == core::never) base = first.end + window - first.end.time_since_epoch() % window;
    // The next job to end closes the batch even if it runs on other nodes.
    if (next == holdings_.end() || next->end <= base + window) continue;
    if (fits()) return last;
    while (next->end > base + window) window *= 2;
  }
  return fits() ? last : core::never;
}

}  // namespace nexa::scheduler
