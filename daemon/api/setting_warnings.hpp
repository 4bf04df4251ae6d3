#pragma once

#include <vector>

#include "daemon/state/job_plan.hpp"
#include "formats/config/cluster_file.hpp"
#include "protocol/workflow_reply.hpp"

namespace nexa::daemon {

/// Adds `warnings` if the job sets keys that have no effect.
void add_setting_warnings(const formats::ClusterFile& cluster, const core::JobDescription& job,
                          const JobPlan& plan, std::vector<protocol::JobWarning>& warnings);

/// Adds `warnings` if the script of a job file relies on Slurm, which its sandbox lacks.
void add_script_warnings(const core::JobDescription& job,
                         std::vector<protocol::JobWarning>& warnings);

}  // namespace nexa::daemon
