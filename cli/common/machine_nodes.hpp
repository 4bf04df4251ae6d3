#pragma once

#include <string>

#include "core/model/job_description.hpp"
#include "core/resources.hpp"

namespace nexa::cli {

/// The cores and memory that this process can use, within its CPU affinity and cgroup limits.
core::Resources machine_resources();

/// The cluster file of `nexa run` with nodes sized to `machine`, where the job needs larger nodes
/// than the file has, or is an array that could use more cores. A node cannot change under its
/// name, so the names contain the size; the added entries stand between two comment lines and are
/// replaced as a whole. Returns any other cluster's file, or an invalid one, unchanged.
std::string with_machine_nodes(const std::string& cluster, const core::JobDescription& job,
                               const core::Resources& machine);

/// The same for a cluster on which other jobs run: it keeps all its nodes.
std::string with_more_machine_nodes(const std::string& cluster, const core::JobDescription& job,
                                    const core::Resources& machine);

}  // namespace nexa::cli
