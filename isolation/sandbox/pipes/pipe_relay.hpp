#pragma once

#include <sys/types.h>

#include <csignal>

namespace nexa::pipes {

/// What a writer and its relay share.
struct WriterFacts {
  bool is_program = false;  ///< it is no longer a subshell
  bool has_worked = false;  ///< as a subshell, it has run a program or redirected an output
};

/// Moves the writer's output from standard input to standard output, and passes the script's
/// `signals` on, which must be blocked. Exits with the writer's status, or with 0 if the reader has
/// refused its output and it died of SIGPIPE. A program may also turn that signal
/// into any exit status, and a subshell that has worked must not die of it. Unless it `is_patient`,
/// it refuses at once, and reports that as SIGPIPE.
[[noreturn]] void relay_until_end(pid_t writer, const sigset_t& signals, const WriterFacts& facts,
                                  bool is_patient);

/// Passes the script's `signals` on to `program`, and exits with its status. It reaps no other
/// child.
[[noreturn]] void stand_in_until_end(pid_t program, const sigset_t& signals);

}  // namespace nexa::pipes
