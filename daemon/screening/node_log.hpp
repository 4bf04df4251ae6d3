#pragma once

#include <string>
#include <vector>

#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

/// Logs each change in the assessment of a node, control jobs that were not passed, and pardons.
/// The first update logs every node that has evidence against it.
class NodeLog {
 public:
  void update(const Cluster& cluster);

 private:
  struct Logged {
    std::string status = "ok";
    std::string evidence;
    NodeScreening screening;
    std::string short_as;  ///< its effective tier while it falls short
  };

  static void log_events(const NodeRecord& node, Logged& logged);
  static void log_shortfall(const Cluster& cluster, const NodeRecord& node, Logged& logged);
  static void log_assessment(const Cluster& cluster, const NodeRecord& node, Logged& logged);

  std::vector<Logged> nodes_;
  core::Time updated_{};
  core::Time next_full_pass_{};
};

}  // namespace nexa::daemon
