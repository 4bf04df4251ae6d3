#pragma once

#include <sys/types.h>

#include <csignal>

namespace nexa::pipes {

/// Moves the writer's output from standard input to standard output, and passes the script's
/// `signals` on, which must be blocked. Exits with the writer's status, or with 0 if the reader has
/// refused its output and it died of SIGPIPE. A writer that `is_program` may also turn that signal
/// into any exit status. Unless it `is_patient`, it refuses at once, and reports that as SIGPIPE.
[[noreturn]] void relay_until_end(pid_t writer, const sigset_t& signals, const bool& is_program,
                                  bool is_patient);

}  // namespace nexa::pipes
