#pragma once

#include <string>
#include <vector>

#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::worker {

/// The task's outputs in the form that patterns are matched in.
std::vector<core::JobOutput> declared_outputs(const protocol::ReplicaTask& task);

/// The paths below the working directory `work` that an output of the task names. Errors: `io`.
core::Result<std::vector<std::string>> paths_of_output(const protocol::ReplicaTask& task,
                                                       const protocol::TaskOutput& output,
                                                       const std::string& work);

}  // namespace nexa::worker
