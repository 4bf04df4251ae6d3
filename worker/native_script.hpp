#pragma once

#include "core/result.hpp"
#include "isolation/native/view.hpp"
#include "isolation/sandbox/job_sandbox.hpp"
#include "protocol/replica_task.hpp"
#include "worker/native_user.hpp"

namespace nexa::worker {

/// The name of a job file's script among the inputs of its replica.
inline constexpr const char* native_script_name = ".nexapod-script";
/// The start of the names of its helpers there.
inline constexpr const char* native_helpers_name = ".nexapod-";

/// One run of a native replica's script, in a view whose copies are prepared.
struct NativeRun {
  const protocol::ReplicaTask& task;
  const ReplicaJob& job;
  const isolation::native::View& view;
  core::Duration used;  ///< of the time limit, before this run
  bool uses_landlock = false;
  std::string prolog_output{};  ///< see `run_task_prolog`
};

/// Runs the script until it ends, is cancelled through `cancel_fd`, or meets a `Refusal`. Then it
/// kills all that the script has left on this node. Errors: those of the node.
core::Result<isolation::SandboxedRun> run_native_script(const NativeRun& run, int cancel_fd);

}  // namespace nexa::worker
