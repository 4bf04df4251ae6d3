#pragma once

#include <sys/types.h>

namespace nexa::pipes {

/// The shell has forked; `child` is 0 in the child. If it `reads_pipe`, the child before it writes.
void note_child(pid_t child, bool reads_pipe);

/// The shell has reaped `child`.
void note_status(pid_t child, int status);

/// In the script's own process, exits with 1 if the shell has dropped the failure of a pipe.
void exit_if_failure_was_dropped();

}  // namespace nexa::pipes
