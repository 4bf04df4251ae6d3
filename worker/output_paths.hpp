#pragma once

#include <string>
#include <vector>

#include "core/result.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::worker {

/// The paths below the working directory `work` that an output of the task names. Errors: `io`.
core::Result<std::vector<std::string>> paths_of_output(const protocol::ReplicaTask& task,
                                                       const protocol::TaskOutput& output,
                                                       const std::string& work);

}  // namespace nexa::worker
