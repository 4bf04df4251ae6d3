#include "scheduler/slurm/backfill_plan.hpp"

#include <algorithm>

namespace nexa::scheduler {
namespace {

bool is_subset(NodeMask::Words some, NodeMask::Words all) {
  for (std::size_t i = 0; i < some.size(); ++i) {
    if ((some[i] & ~all[i]) != 0) return false;
  }
  return true;
}

}  // namespace

void BackfillPlan::reset(core::Time begin, core::Time end, const NodeMask& nodes) {
  begins_.assign(1, begin);
  end_ = end;
  width_ = nodes.words().size();
  words_.assign(nodes.words().begin(), nodes.words().end());
}

std::size_t BackfillPlan::slice_at(core::Time time) const {
  const auto after = std::upper_bound(begins_.begin() + 1, begins_.end(), time);
  return static_cast<std::size_t>(after - begins_.begin()) - 1;
}

core::Time BackfillPlan::restrict(core::Time begin, core::Time end, const NodeMask& pool,
                                  NodeMask& nodes) {
  core::Time later = core::never;
  pool_so_far_ = pool;
  for (std::size_t slice = slice_at(begin); slice < begins_.size() && begins_[slice] <= end;
       ++slice) {
    nodes.intersect(nodes_in(slice));
    if (later != core::never && nodes.empty()) break;
    if (later != core::never || slice + 1 == begins_.size()) continue;
    pool_so_far_.intersect(nodes_in(slice));
    const NodeMask::Words next = nodes_in(slice + 1);
    for (std::size_t i = 0; i < width_; ++i) {
      if ((next[i] & pool.words()[i] & ~pool_so_far_.words()[i]) != 0) later = begins_[slice + 1];
    }
  }
  return later;
}

bool BackfillPlan::is_free(core::Time begin, core::Time end, const NodeMask& nodes) const {
  for (std::size_t slice = slice_at(begin); slice < begins_.size() && begins_[slice] < end;
       ++slice) {
    if (!is_subset(nodes.words(), nodes_in(slice))) return false;
  }
  return true;
}

std::size_t BackfillPlan::split_at(core::Time time) {
  if (time >= end_) return begins_.size();
  const std::size_t slice = slice_at(time);
  if (begins_[slice] >= time) return slice;
  const auto width = static_cast<std::ptrdiff_t>(width_);
  const auto next = static_cast<std::ptrdiff_t>(slice + 1);
  begins_.insert(begins_.begin() + next, time);
  const auto copy = words_.insert(words_.begin() + next * width, width_, 0);
  std::copy(copy - width, copy, copy);
  return slice + 1;
}

void BackfillPlan::reserve(core::Time begin, core::Time end, const NodeMask& nodes) {
  const std::size_t first = split_at(begin);
  const std::size_t last = split_at(end);
  for (std::size_t slice = first; slice < last; ++slice) {
    for (std::size_t i = 0; i < width_; ++i) words_[slice * width_ + i] &= ~nodes.words()[i];
  }
}

}  // namespace nexa::scheduler
