#pragma once

#include <sys/types.h>

#include "core/result.hpp"
#include "worker/native_script.hpp"

// What a native replica of sbatch does besides its script. It runs as the user, outside the view.

namespace nexa::worker {

/// The time limit of the submitting job. For a job without one, the task has only a default.
core::Duration time_limit_of(const NativeRun& run);

/// Until `end_fd` can be read, shows the live log and sends the signal of `sbatch --signal`. Kills
/// `script` as soon as any node has recorded a `Refusal`.
void accompany_script(const NativeRun& run, pid_t script, int end_fd);

/// Prepares the next run: ends the replica's steps on all nodes, and erases its live log.
/// Errors: those of `base::run_program`.
core::Result<void> abandon_run(const NativeRun& run);

/// Lets the script read its own log under the name of the job's output file, as in a plain job, and
/// removes that name again so that it is no change. If the script has moved it, the delivery will.
void link_own_logs(const isolation::native::View& view);
void unlink_own_logs(const isolation::native::View& view);

}  // namespace nexa::worker
