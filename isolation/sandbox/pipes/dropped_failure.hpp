#pragma once

#include <sys/types.h>

namespace nexa::pipes {

/// The shell has forked; `child` is 0 in the child. If it `reads_pipe`, the child before it writes.
void note_child(pid_t child, bool reads_pipe);

/// The shell has reaped `child`, perhaps in a signal handler.
void note_status(pid_t child, int status);

/// This process is about to run a program in place of the shell. If it has dropped a failure, it
/// exits with that status. Returns whether it has background commands.
bool note_exec(const char* const* words);

}  // namespace nexa::pipes
