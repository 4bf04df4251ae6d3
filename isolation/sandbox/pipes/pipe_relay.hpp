#pragma once

#include <sys/types.h>

#include <csignal>

namespace nexa::pipes {

/// Moves the writer's output from standard input to standard output, and passes the script's
/// `signals` on, which must be blocked. Exits with the writer's status, or with 0 if the reader has
/// refused its output. Of a writer that `has_children`, any may have failed for another reason, so
/// only SIGPIPE is excused.
[[noreturn]] void relay_until_end(pid_t writer, const sigset_t& signals, const bool& has_children);

}  // namespace nexa::pipes
