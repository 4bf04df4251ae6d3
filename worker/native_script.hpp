#pragma once

#include "core/result.hpp"
#include "isolation/native/view.hpp"
#include "isolation/sandbox/job_defaults.hpp"
#include "isolation/sandbox/job_sandbox.hpp"
#include "protocol/replica_task.hpp"
#include "worker/native_user.hpp"

namespace nexa::worker {

/// Those of a job file's replica, in the directory of its inputs.
inline isolation::JobPaths native_paths_in(const std::string& inputs) {
  return {.init = inputs + "/.nexapod-init",
          .script = inputs + "/.nexapod-script",
          .pipe_library = inputs + "/.nexapod-pipes.so"};
}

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
