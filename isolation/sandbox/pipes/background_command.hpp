#pragma once

#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>

// What the shell of a script and the job's first process both need to judge a background command.

namespace nexa::pipes {

/// A shell that ends hands its background commands over to the job's first process, which inherits
/// them. This is the value of `handover_signal`.
struct Handover {
  pid_t process;
  int line;  ///< of the script; zero if the script has killed the process, or any if that is zero
             ///< too
};
/// A real-time signal of every C library.
inline constexpr int handover_signal = 40;

/// What `ps` shows for a process of the library, which has no work of its own.
inline constexpr const char* helper_name = "nexapod-pipe";

inline constexpr int signal_status = 128;

/// As `$?` shows a status of `waitpid`.
inline int exit_code_of(int status) {
  return WIFSIGNALED(status) ? signal_status + WTERMSIG(status) : WEXITSTATUS(status);
}

/// `has_killed_any`: the script has sent signals to processes that its shell cannot name, as
/// `pkill` and `kill 0` do.
inline bool is_background_failure(int code, bool has_killed_any) {
  return code > 0 && !(has_killed_any && code == signal_status + SIGTERM);
}

inline void report_failure(int line, int code, const char* where = "the background or in <(...)") {
  ::dprintf(
      STDERR_FILENO,
      "line %d: a command in %s has failed with status %d. If that is no error, add || true\n",
      line, where, code);
}

}  // namespace nexa::pipes
