#pragma once

#include <sys/types.h>

#include <csignal>

namespace nexa::pipes {

/// How long a writer may go on after its reader has left.
inline constexpr long patience_ms = 2000;

long now_ms();

/// Moves the writer's output from standard input to standard output, and passes the script's
/// `signals` on, which must be blocked. Exits with the writer's status, or with 0 if the reader has
/// refused its output. Of a writer that `has_children`, any may have failed for another reason, so
/// only SIGPIPE is excused. Unless it `is_patient`, it refuses at once, and reports that as
/// SIGPIPE.
[[noreturn]] void relay_until_end(pid_t writer, const sigset_t& signals, const bool& has_children,
                                  bool is_patient);

}  // namespace nexa::pipes
