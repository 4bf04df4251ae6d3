#pragma once

#include <cstdint>
#include <vector>

#include "core/ids.hpp"

namespace nexa::scheduler {

/// The nodes that pinned jobs wait for. Nodes share counters, so it may contain a few others too.
class WatchedNodes {
 public:
  void add(core::NodeId node) {
    watchers_.resize(counters);
    ++watchers_[node.value % counters];
  }
  void remove(core::NodeId node) { --watchers_[node.value % counters]; }
  [[nodiscard]] bool may_contain(core::NodeId node) const {
    return !watchers_.empty() && watchers_[node.value % counters] != 0;
  }

 private:
  static constexpr std::uint32_t counters = 8192;

  std::vector<std::uint32_t> watchers_;
};

}  // namespace nexa::scheduler
