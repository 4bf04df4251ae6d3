#pragma once

#include <nlohmann/json.hpp>

#include "daemon/state/job_plan.hpp"
#include "formats/config/cluster_file.hpp"

namespace nexa::daemon {

/// Adds `warnings` to the result of `job.submit` if the job sets keys that have no effect.
void add_setting_warnings(const formats::ClusterFile& cluster, const core::JobDescription& job,
                          const JobPlan& plan, nlohmann::ordered_json& result);

}  // namespace nexa::daemon
