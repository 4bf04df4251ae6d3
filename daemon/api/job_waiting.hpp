#pragma once

#include <optional>
#include <string>

#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

/// Why a replica of a job has not started, and until when that will last.
struct Wait {
  std::string reason;               ///< for a person, with the time if it is known
  std::optional<core::Time> until;  ///< a date: the first quarantine's end, or the latest start
  /// Every node that could take the replica is quarantined, drained or without stake, so the end
  /// of other jobs will not help.
  bool is_blocked = false;
};

/// Nothing if no replica waits, or if only Slurm knows why. Costs a pass over queue and nodes.
std::optional<Wait> wait_of(const Cluster& cluster, const JobRecord& job);

/// Whether the job's rules keep its next replica off this node.
bool is_taken_domain(const Cluster& cluster, const JobRecord& job, const NodeRecord& node);

}  // namespace nexa::daemon
