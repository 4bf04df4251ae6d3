#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "core/ids.hpp"
#include "core/storage/stored.hpp"
#include "validator/crowd_blame.hpp"

namespace nexa::coordinator {

/// Finds the nodes that slow down replicas on several nodes. One such replica does not show which
/// node was slow, but several with different partners do.
class SlowNodeFinder {
 public:
  struct Share {
    core::NodeId node;
    std::uint32_t cores = 1;
  };

  /// Adds a replica that was compared with another. Returns the share that has made it slow, if
  /// the evidence singles one out.
  std::optional<Share> add(std::span<const Share> replica, bool is_slow);

 private:
  template <class>
  friend struct core::Stored;

  /// Has a member for each node and width, since a node with too few cores runs small shares fast.
  validator::CrowdBlame blame_;
};

}  // namespace nexa::coordinator
