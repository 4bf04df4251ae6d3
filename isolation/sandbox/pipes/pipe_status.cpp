// A library for the shell of a script without `#!`.
//
// With `pipefail`, `sort | head` fails, and `if yes | grep -q y` takes the wrong branch, because
// the writer dies of SIGPIPE. No option or trap of a shell changes the status of a pipeline. So
// this library reports such a writer to the shell as successful.
//
// The status alone is no proof: in `bash pipeline.sh | sort`, the script may have aborted on a pipe
// of its own. And a program that ignores the signal, such as Python, ends as after any other error.
// So each writer gets a parent, which relays its output and sees whether the reader refuses it.
//
// The library has no C++ runtime and no versioned symbols, so that any C library can load it.

#include <dlfcn.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

#include "isolation/sandbox/pipes/pipe_relay.hpp"

namespace {

int new_pipe = -1;  ///< the write end that the next child may make its output
int own_pipe = -1;  ///< the same in that child
/// How many more children of a writer may lose their reader. The limit ends an endless loop.
int excuses = 0;
/// Shared with the writer's parent: the writer is a subshell that has run a command.
bool* has_children = nullptr;

template <class Function>
Function* replaced(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

// Looked up at the start, because a shell waits in a signal handler.
auto* const real_pipe = replaced<int(int*)>("pipe");
auto* const real_fork = replaced<pid_t()>("fork");
auto* const real_dup2 = replaced<int(int, int)>("dup2");

/// Whether a child has ended because nobody reads this process's output.
bool has_lost_its_reader(int status) {
  pollfd output{STDOUT_FILENO, 0, 0};
  return nexa::pipes::is_sigpipe(status) && ::poll(&output, 1, 0) == 1 &&
         (output.revents & POLLERR) != 0;
}

/// Any other end of a pipe would keep a SIGPIPE or an end of file from its process.
void close_all_but_input_and_output() {
  if (::syscall(SYS_close_range, STDERR_FILENO, ~0U, 0) == 0) return;
  constexpr int most_descriptors = 1024;  // before Linux 5.9
  for (int descriptor = STDERR_FILENO; descriptor < most_descriptors; ++descriptor)
    ::close(descriptor);
}

/// Returns in the writer. Without a further process, plain `pipefail` applies.
void become_supervised_writer() {
  void* const shared =
      ::mmap(nullptr, sizeof(bool), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  int ends[2];  // NOLINT(modernize-avoid-c-arrays): no C++ runtime
  if (shared == MAP_FAILED || real_pipe(ends) != 0) return;
  has_children = static_cast<bool*>(shared);
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::sigprocmask(SIG_BLOCK, &all, &before);  // NOLINT(concurrency-mt-unsafe): one thread
  const pid_t writer = real_fork();
  if (writer > 0) {
    real_dup2(ends[0], STDIN_FILENO);
    close_all_but_input_and_output();
    nexa::pipes::relay_until_end(writer, all, *has_children);
  }
  if (writer == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // the one signal that cannot be passed on
    real_dup2(ends[1], STDOUT_FILENO);
    excuses = 1000;
  }
  ::close(ends[0]);
  ::close(ends[1]);
  ::sigprocmask(SIG_SETMASK, &before, nullptr);  // NOLINT(concurrency-mt-unsafe)
}

/// In `{ cat a; work; } | head`, `set -e` must not skip the work, since the pipe will succeed.
pid_t wait_for_child(pid_t wanted, int* status, int options, rusage* usage) {
  const pid_t child = ::wait4(wanted, status, options, usage);
  if (child > 0 && status != nullptr && excuses > 0 && has_lost_its_reader(*status)) {
    --excuses;
    *status = 0;
  }
  return child;
}

}  // namespace

#define NEXA_REPLACE(type, name, parameters)                                            \
  extern "C" [[gnu::visibility("default")]] type nexa_##name parameters __asm__(#name); \
  type nexa_##name parameters

NEXA_REPLACE(int, pipe, (int* ends)) {
  const int status = real_pipe(ends);
  if (status == 0) new_pipe = ends[1];
  return status;
}

// A here-document is a pipe without a child, and its descriptor may be used again.
NEXA_REPLACE(int, close, (int descriptor)) {
  if (descriptor == new_pipe) new_pipe = -1;
  if (descriptor == own_pipe) own_pipe = -1;
  return static_cast<int>(::syscall(SYS_close, descriptor));
}

NEXA_REPLACE(pid_t, fork, ()) {
  // A command substitution has a pipe of its own.
  if (has_children != nullptr && new_pipe < 0) *has_children = true;
  const pid_t child = real_fork();
  if (child == 0) own_pipe = new_pipe;
  if (child >= 0) new_pipe = -1;
  return child;
}

NEXA_REPLACE(int, dup2, (int from, int to)) {
  const int status = real_dup2(from, to);
  if (status != STDOUT_FILENO) return status;
  if (from == own_pipe) become_supervised_writer();
  own_pipe = -1;
  return status;
}

NEXA_REPLACE(pid_t, waitpid, (pid_t wanted, int* status, int options)) {
  return wait_for_child(wanted, status, options, nullptr);
}

NEXA_REPLACE(pid_t, wait3, (int* status, int options, rusage* usage)) {
  return wait_for_child(-1, status, options, usage);
}
