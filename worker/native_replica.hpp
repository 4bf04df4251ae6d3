#pragma once

#include <string>
#include <variant>

#include "isolation/sandbox/job_sandbox.hpp"
#include "protocol/replica_task.hpp"
#include "worker/native_user.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::worker {

/// Runs a native replica in `job`, that of this process, which must be root's and have one
/// thread. Writes the logs into `folder`. After a success, the directory `outputs` holds the
/// declared outputs, or with a snapshot the summary of the changes. The job's user controls its
/// content. The job is killed as soon as `cancel_fd` can be read.
std::variant<isolation::SandboxedRun, protocol::ReplicaFailure> run_native_replica(
    const protocol::ReplicaTask& task, const ReplicaFolder& folder, const std::string& outputs,
    int cancel_fd, ReplicaJob job);

}  // namespace nexa::worker
