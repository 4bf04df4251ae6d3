#pragma once

#include "core/result.hpp"
#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

/// Pipes, output patterns, `tasks.csv` and images work otherwise than up to release 0.4.0. A new
/// replica of a job that used one of them then might outvote honest nodes. Errors: `conflict`.
core::Result<void> check_rules_unchanged(const Cluster& cluster, const JobRecord& job);

/// Whether the same rules would have given a stored result. Its inputs are compared elsewhere.
bool is_result_of_current_rules(const Cluster& cluster, const JobRecord& job);

}  // namespace nexa::daemon
