#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "scheduler/slurm/node_set.hpp"

namespace nexa::scheduler {

/// The nodes of the running jobs under one limit on nodes. A node with several jobs counts once.
class SharedNodes {
 public:
  void add(core::Interval nodes) {
    held_.insert(std::upper_bound(held_.begin(), held_.end(), nodes), nodes);
    unite();
  }
  /// The same interval must have been added.
  void remove(core::Interval nodes) {
    held_.erase(std::lower_bound(held_.begin(), held_.end(), nodes));
    unite();
  }
  [[nodiscard]] const NodeSet& all() const { return all_; }

 private:
  void unite() {
    all_.clear();
    std::uint32_t next = 0;
    for (const core::Interval& some : held_) {
      if (some.last < next) continue;
      all_.append({std::max(some.first, next), some.last});
      next = some.last + 1;
    }
  }

  std::vector<core::Interval> held_;  ///< sorted
  NodeSet all_;
};

}  // namespace nexa::scheduler
