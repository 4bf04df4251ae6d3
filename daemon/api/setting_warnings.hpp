#pragma once

#include <nlohmann/json.hpp>

#include "daemon/state/job_plan.hpp"
#include "formats/config/cluster_file.hpp"

namespace nexa::daemon {

/// Adds `warnings` to the result of `job.submit` if the job sets keys that have no effect.
void add_setting_warnings(const formats::ClusterFile& cluster, const core::JobDescription& job,
                          const JobPlan& plan, nlohmann::ordered_json& result);

/// Adds `warnings` if the script of a job file relies on Slurm, which its sandbox lacks.
void add_script_warnings(const core::JobDescription& job, nlohmann::ordered_json& result);

}  // namespace nexa::daemon
