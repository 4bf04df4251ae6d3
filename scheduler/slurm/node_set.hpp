#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "core/containers/interval_set.hpp"

namespace nexa::scheduler {

/// A set of node IDs as sorted intervals, so that its cost does not grow with the size of jobs.
class NodeSet {
 public:
  NodeSet() = default;
  explicit NodeSet(std::span<const std::uint32_t> nodes) {
    for (const std::uint32_t node : nodes) intervals_.push_back({node, node});
    core::canonicalise(intervals_);
    for (const core::Interval& some : intervals_) size_ += some.size();
  }

  [[nodiscard]] auto begin() const { return intervals_.begin(); }
  [[nodiscard]] auto end() const { return intervals_.end(); }
  [[nodiscard]] std::uint32_t size() const { return size_; }
  [[nodiscard]] bool empty() const { return size_ == 0; }

  void clear() {
    intervals_.clear();
    size_ = 0;
  }
  /// `nodes` must lie above all members.
  void append(core::Interval nodes) {
    size_ += nodes.size();
    if (!intervals_.empty() && intervals_.back().last + 1 == nodes.first) {
      intervals_.back().last = nodes.last;
    } else {
      intervals_.push_back(nodes);
    }
  }

  /// The number of nodes in both sets.
  [[nodiscard]] std::uint32_t common_with(const NodeSet& other) const {
    std::uint32_t count = 0;
    for_each_common(intervals_, other.intervals_,
                    [&](core::Interval some) { count += some.size(); });
    return count;
  }
  /// Becomes the intersection of two other sets.
  void assign_common(const NodeSet& a, const NodeSet& b) {
    clear();
    for_each_common(a.intervals_, b.intervals_, [this](core::Interval some) { add(some); });
  }
  void intersect(const NodeSet& other) {
    before_.swap(intervals_);
    size_ = 0;
    for_each_common(before_, other.intervals_, [this](core::Interval some) { add(some); });
    before_.clear();
  }
  void subtract(const NodeSet& other) {
    for (const core::Interval& hole : other) erase(hole);
  }
  void erase(core::Interval hole) {
    auto at = intervals_.begin() + ending_before(hole.first);
    if (at == intervals_.end() || at->first > hole.last) return;
    if (at->first < hole.first) {
      const std::uint32_t last = std::exchange(at++->last, hole.first - 1);
      size_ -= std::min(last, hole.last) - hole.first + 1;
      if (last > hole.last) return void(intervals_.insert(at, {hole.last + 1, last}));
    }
    const auto from = at;
    for (; at != intervals_.end() && at->last <= hole.last; ++at) size_ -= at->size();
    if (at != intervals_.end() && at->first <= hole.last)
      size_ -= hole.last + 1 - std::exchange(at->first, hole.last + 1);
    intervals_.erase(from, at);
  }

 private:
  using Intervals = std::vector<core::Interval>;

  template <class Visit>
  static void for_each_common(const Intervals& some, const Intervals& others, Visit visit) {
    for (auto a = some.begin(), b = others.begin(); a != some.end() && b != others.end();) {
      const core::Interval both{std::max(a->first, b->first), std::min(a->last, b->last)};
      if (both.first <= both.last) visit(both);
      a += a->last == both.last ? 1 : 0;
      b += b->last == both.last ? 1 : 0;
    }
  }
  void add(core::Interval nodes) {
    size_ += nodes.size();
    intervals_.push_back(nodes);
  }
  /// The number of such intervals. A binary search without branches, which would be mispredicted.
  [[nodiscard]] std::ptrdiff_t ending_before(std::uint32_t node) const {
    if (intervals_.empty()) return 0;
    const core::Interval* base = intervals_.data();
    for (std::size_t count = intervals_.size(); count > 1; count -= count / 2)
      base += base[count / 2 - 1].last < node ? count / 2 : 0;
    return base - intervals_.data() + (base->last < node ? 1 : 0);
  }

  Intervals intervals_;  ///< canonical
  Intervals before_;     ///< empty between operations, and kept for its memory
  std::uint32_t size_ = 0;
};

}  // namespace nexa::scheduler
