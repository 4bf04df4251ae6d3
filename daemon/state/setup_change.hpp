#pragma once

#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

/// Whether a cluster can go on with another cluster file. Errors: `unsupported`, `limit_exceeded`.
core::Result<void> check_setup_change(const Cluster& cluster, const formats::ClusterFile& next);

/// Errors: `conflict`, with the open jobs that the changed nodes or tiers could not run. Removed
/// nodes still count, since a job waits for them to return.
core::Result<void> check_open_jobs(const Cluster& cluster, const formats::ClusterFile& next);

}  // namespace nexa::daemon
