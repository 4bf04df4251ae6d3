// A library for the shell of a script without `#!`.
//
// With `pipefail`, `sort | head` fails, and `if yes | grep -q y` takes the wrong branch, because
// the writer dies of SIGPIPE. No option or trap of a shell changes the status of a pipeline. So
// this library reports such a writer to the shell as successful.
//
// A writer is a child that the shell forks right after it has opened a pipe, and for which it then
// starts a reader. It starts none for `$(...)`. Any other child keeps its status, so that
// `while :; do cat file; done | head` ends.
//
// The library has no C++ runtime and no versioned symbols, so that any C library can load it.

#include <dlfcn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

namespace {

constexpr int most_writers = 4096;

struct Children {
  bool has_new_pipe;
  pid_t without_reader;
  int count;
  pid_t writers[most_writers];  // NOLINT(*-avoid-c-arrays): there is no C++ runtime.
};
Children children;

template <class Function>
Function* replaced(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

// Looked up at the start, because a shell waits in a signal handler.
auto* const real_pipe = replaced<int(int*)>("pipe");
auto* const real_fork = replaced<pid_t()>("fork");
auto* const real_dup2 = replaced<int(int, int)>("dup2");

void note_reader() {
  if (children.without_reader > 0 && children.count < most_writers)
    children.writers[children.count++] = children.without_reader;
  children.without_reader = 0;
}

pid_t wait_for_child(pid_t wanted, int* status, int options, rusage* usage) {
  const pid_t child = ::wait4(wanted, status, options, usage);
  if (child <= 0 || status == nullptr || WIFSTOPPED(*status) || WIFCONTINUED(*status)) return child;
  if (child == children.without_reader) children.without_reader = 0;
  for (int i = 0; i < children.count; ++i) {
    if (children.writers[i] != child) continue;
    children.writers[i] = children.writers[--children.count];
    // A subshell or a script passes the signal on as its exit status.
    if (WIFSIGNALED(*status) ? WTERMSIG(*status) == SIGPIPE : WEXITSTATUS(*status) == 128 + SIGPIPE)
      *status = 0;
    break;
  }
  return child;
}

}  // namespace

#define NEXA_REPLACE(type, name, parameters)                                            \
  extern "C" [[gnu::visibility("default")]] type nexa_##name parameters __asm__(#name); \
  type nexa_##name parameters

NEXA_REPLACE(int, pipe, (int* ends)) {
  children.has_new_pipe = true;
  return real_pipe(ends);
}

NEXA_REPLACE(pid_t, fork, ()) {
  const pid_t child = real_fork();
  if (child < 0) return child;
  note_reader();
  if (child == 0) children.count = 0;
  if (children.has_new_pipe) children.without_reader = child;
  children.has_new_pipe = false;
  return child;
}

// With bash's option `lastpipe`, the shell itself is the reader.
NEXA_REPLACE(int, dup2, (int from, int to)) {
  if (to == STDIN_FILENO) note_reader();
  return real_dup2(from, to);
}

NEXA_REPLACE(pid_t, waitpid, (pid_t wanted, int* status, int options)) {
  return wait_for_child(wanted, status, options, nullptr);
}

NEXA_REPLACE(pid_t, wait3, (int* status, int options, rusage* usage)) {
  return wait_for_child(-1, status, options, usage);
}
