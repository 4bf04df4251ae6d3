#include "scheduler/slurm/backfill_plan.hpp"

#include <algorithm>
#include <utility>

namespace nexa::scheduler {

void BackfillPlan::reset(core::Time begin, core::Time end, const NodeSet& nodes) {
  slices_.assign(1, {begin, 0, nodes.size()});
  sets_.front() = nodes;
  promises_.clear();
  end_ = end;
}

std::size_t BackfillPlan::slice_at(core::Time time) const {
  const auto after =
      std::upper_bound(slices_.begin() + 1, slices_.end(), time,
                       [](core::Time one, const Slice& slice) { return one < slice.begin; });
  return static_cast<std::size_t>(after - slices_.begin()) - 1;
}

std::vector<BackfillPlan::Promise>::const_iterator BackfillPlan::promise_after(
    core::Time time) const {
  return std::upper_bound(
      promises_.begin(), promises_.end(), time,
      [](core::Time one, const Promise& promise) { return one < promise.begin; });
}

bool BackfillPlan::find_free(core::Time begin, core::Time end, const NodeSet& nodes,
                             std::uint32_t least, NodeSet& out) const {
  const std::size_t first = slice_at(begin);
  if (slices_[first].free < least) return false;
  out.assign_common(nodes, sets_[slices_[first].set]);
  for (auto next = promise_after(begin);
       next != promises_.end() && next->begin <= end && out.size() >= least; ++next)
    out.erase(next->nodes);
  return out.size() >= least;
}

core::Time BackfillPlan::next_release(core::Time begin, core::Time end, const NodeSet& pool) {
  for (auto at = slice_at(begin) + 1; at < slices_.size() && slices_[at - 1].begin <= end; ++at) {
    Slice& slice = slices_[at];
    if (std::exchange(slice.asked_pool, &pool) != &pool) {
      scratch_.assign_common(pool, sets_[slice.set]);
      slice.has_release = scratch_.size() > slices_[at - 1].free ||
                          scratch_.common_with(sets_[slices_[at - 1].set]) != scratch_.size();
    }
    if (slice.has_release) return slice.begin;
  }
  return core::never;
}

bool BackfillPlan::is_free(core::Time begin, core::Time end, const NodeSet& nodes) {
  return find_free(begin, end - core::Duration{1}, nodes, nodes.size(), scratch_);
}

std::size_t BackfillPlan::split_at(core::Time time) {
  if (time >= end_) return slices_.size();
  const std::size_t at = slice_at(time);
  if (slices_[at].begin >= time) return at;
  const auto set = static_cast<std::uint32_t>(slices_.size());
  if (set == sets_.size()) sets_.emplace_back();
  sets_[set] = sets_[slices_[at].set];
  slices_.insert(slices_.begin() + static_cast<std::ptrdiff_t>(at + 1),
                 {time, set, slices_[at].free});
  return at + 1;
}

void BackfillPlan::reserve(core::Time begin, core::Time end, const NodeSet& nodes) {
  const std::size_t first = split_at(begin);
  const std::size_t last = split_at(end);
  bool were_free = false;  // in the slice before, so that no promise of theirs ended
  for (std::size_t at = first; at < last; ++at) {
    Slice& slice = slices_[at];
    sets_[slice.set].subtract(nodes);
    if (!were_free) slice.asked_pool = nullptr;
    were_free = slice.free == sets_[slice.set].size() + nodes.size();
    slice.free = sets_[slice.set].size();
  }
  if (first >= last) return;
  for (const core::Interval& some : nodes) promises_.insert(promise_after(begin), {begin, some});
  if (last < slices_.size()) slices_[last].asked_pool = nullptr;
}

}  // namespace nexa::scheduler
