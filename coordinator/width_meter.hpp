#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/ids.hpp"
#include "core/storage/stored.hpp"
#include "core/time.hpp"

namespace nexa::coordinator {

/// Jobs of more cores prefer other nodes.
struct WidthLimit {
  std::uint32_t cores = 0;
  core::Time until{};
  core::JobId job;  ///< the latest slow one
};

/// Finds the nodes that run jobs of several cores slowly, as a node does that declares more cores
/// than it has.
class WidthMeter {
 public:
  /// A node's part of a replica that was compared with another.
  struct Run {
    core::JobId job;
    core::NodeId node;
    std::uint32_t cores = 1;
    core::Duration took{};
    core::Duration expected{};  ///< by the other replica, at the node's declared speed
    core::Duration usual = core::Duration::max();  ///< likewise, at its speed on narrower jobs

    /// The time beyond which it is slow, if run times were exact. Negative if it has stayed below.
    [[nodiscard]] core::Duration excess() const;
  };

  /// Runs that are too short to be slow by themselves are added up until they are.
  void add(const Run& run, core::Time now);
  /// Ends the limits that are due, so that their nodes are measured again, and returns those.
  std::vector<core::NodeId> expire(core::Time now);
  /// None expires earlier.
  [[nodiscard]] core::Time next_expiry() const { return next_expiry_; }
  [[nodiscard]] bool has_limits() const { return !limits_.empty(); }
  /// Null if it has none.
  [[nodiscard]] const WidthLimit* limit_of(core::NodeId node) const;

 private:
  template <class>
  friend struct core::Stored;

  struct Sample {
    std::uint32_t cores = 0;
    bool is_slow = false;
    core::Duration excess{};  ///< with that of the slow runs of this width just before it
  };

  std::map<core::NodeId, std::vector<Sample>> samples_;  ///< the latest
  std::map<core::NodeId, WidthLimit> limits_;
  core::Time next_expiry_ = core::never;
};

}  // namespace nexa::coordinator
