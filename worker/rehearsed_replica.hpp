#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/result.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::worker {

/// Runs a native replica as the caller, without Slurm, privileges or a network. The existing
/// `folder` gets its logs, its notes and the directory `outputs`. `scratch` starts with
/// `stages_name`, and is otherwise a `scratch_name`. The replica is cancelled as soon as
/// `must_stop` says so. Returns its failure, if any. Errors: `io`.
core::Result<std::optional<protocol::ReplicaFailure>> run_rehearsed_replica(
    const protocol::ReplicaTask& task, const std::string& folder, const std::string& scratch,
    const std::function<bool()>& must_stop);

}  // namespace nexa::worker
