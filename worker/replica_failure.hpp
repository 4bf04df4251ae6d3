#pragma once

#include "core/result.hpp"
#include "isolation/sandbox/job_sandbox.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::worker {

/// Why a replica has no result, in words for the researcher whose job it is. The first is for jobs
/// that ended otherwise than with exit status 0.
protocol::ReplicaFailure failure_of_job(const isolation::SandboxedRun& outcome,
                                        const protocol::TaskLimits& limits);
protocol::ReplicaFailure failure_of_native_job(const isolation::SandboxedRun& outcome,
                                               const protocol::ReplicaTask& task);
/// Of what could not be set up or written on the node.
protocol::ReplicaFailure failure_of_node(const core::Error& error);
/// Of what was said of the job's container image.
protocol::ReplicaFailure failure_of_image(const core::Error& error);
/// Of what copying or hashing the outputs said; `folder`, where they lie, is left out of the
/// message.
protocol::ReplicaFailure failure_of_outputs(const core::Error& error, const std::string& folder);
/// Of a software directory, or of the sandbox.
protocol::ReplicaFailure failure_of_source(const core::Error& error);
protocol::ReplicaFailure failure_of_input(const core::Error& error);
protocol::ReplicaFailure failure_of_missing_output(const std::string& path);
protocol::ReplicaFailure failure_by_cancellation();

}  // namespace nexa::worker
