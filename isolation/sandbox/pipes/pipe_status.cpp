// A library for the shell of a script without `#!`.
//
// With `pipefail`, `sort | head` fails, and `if yes | grep -q y` takes the wrong branch, because
// the writer dies of SIGPIPE. No option or trap of a shell changes the status of a pipeline. So
// this library reports such a writer to the shell as successful.
//
// The status alone is no proof: in `bash pipeline.sh | sort`, the script may have aborted on a pipe
// of its own. And a program that ignores the signal, such as Python, ends as after any other error.
// So each writer gets a parent, which relays its output and sees whether the reader refuses it.
// So does each program in a writer such as `{ cat a; work; }`, since `set -e` must skip no work.
//
// The library has no C++ runtime and no versioned symbols, so that any C library can load it.

#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

#include "isolation/sandbox/pipes/dropped_failure.hpp"
#include "isolation/sandbox/pipes/pipe_relay.hpp"
#include "isolation/sandbox/pipes/replaced.hpp"

namespace {

using nexa::pipes::replaced;
using nexa::pipes::WriterFacts;

int new_pipe = -1;             ///< the write end that the next child may make its output
int own_pipe = -1;             ///< the same in that child
int new_input = -1;            ///< the read end of `new_pipe`
int next_input = -1;           ///< the same, while the shell keeps it for the child after that
ino_t relayed_pipe = 0;        ///< the output that this writer was given
int commands_since_break = 0;  ///< that a subshell has started with a broken output
pid_t supervised = 0;
WriterFacts* facts = nullptr;  ///< of `supervised`

auto* const real_pipe = replaced<int(int*)>("pipe");
auto* const real_fork = replaced<pid_t()>("fork");
auto* const real_dup2 = replaced<int(int, int)>("dup2");
auto* const real_waitpid = replaced<pid_t(pid_t, int*, int)>("waitpid");
auto* const real_execve = replaced<int(const char*, char* const*, char* const*)>("execve");

/// Zero for another kind of file.
ino_t pipe_at(int descriptor) {
  struct stat status {};
  // By number, because `fstat` is no symbol of glibc before 2.33.
  const bool is_open = ::syscall(SYS_fstat, descriptor, &status) == 0;
  return is_open && S_ISFIFO(status.st_mode) ? status.st_ino : 0;
}

bool is_output_broken() {
  pollfd output{STDOUT_FILENO, 0, 0};
  return ::poll(&output, 1, 0) == 1 && (output.revents & POLLERR) != 0;
}

/// Only SIGPIPE ends `while date; do :; done | head`, so a loop is shown it in the end. If `set -e`
/// then aborts the loop, the writer has failed, since it may have had more to do.
bool hides_sigpipe() {
  constexpr int most_commands = 5000;
  return commands_since_break <= most_commands;
}

/// Any other end of a pipe would keep a SIGPIPE or an end of file from its process.
void close_all_but_input_and_output() {
  if (::syscall(SYS_close_range, STDERR_FILENO, ~0U, 0) == 0) return;
  constexpr int most_descriptors = 1024;  // before Linux 5.9
  for (int descriptor = STDERR_FILENO; descriptor < most_descriptors; ++descriptor)
    ::close(descriptor);
}

/// Returns in the writer. Without a further process, plain `pipefail` applies.
void become_supervised_writer(bool is_patient) {
  void* const shared = ::mmap(nullptr, sizeof(WriterFacts), PROT_READ | PROT_WRITE,
                              MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  int ends[2];  // NOLINT(modernize-avoid-c-arrays): no C++ runtime
  if (shared == MAP_FAILED || real_pipe(ends) != 0) return;
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::sigprocmask(SIG_BLOCK, &all, &before);  // NOLINT(concurrency-mt-unsafe): one thread
  const struct sigaction by_default {};     // an ignored SIGCHLD would lose the status
  struct sigaction on_child {};
  ::sigaction(SIGCHLD, &by_default, &on_child);
  const pid_t writer = real_fork();
  if (writer > 0) {
    real_dup2(ends[0], STDIN_FILENO);
    close_all_but_input_and_output();
    nexa::pipes::relay_until_end(writer, all, *static_cast<WriterFacts*>(shared), is_patient);
  }
  if (writer == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // the one signal that cannot be passed on
    // After `2>&1`, both streams must take one way to keep their order.
    if (pipe_at(STDERR_FILENO) == pipe_at(STDOUT_FILENO)) real_dup2(ends[1], STDERR_FILENO);
    real_dup2(ends[1], STDOUT_FILENO);
    relayed_pipe = pipe_at(STDOUT_FILENO);
    commands_since_break = 0;
    supervised = ::getpid();
    facts = static_cast<WriterFacts*>(shared);
  }
  ::close(ends[0]);
  ::close(ends[1]);
  ::sigaction(SIGCHLD, &on_child, nullptr);
  ::sigprocmask(SIG_SETMASK, &before, nullptr);  // NOLINT(concurrency-mt-unsafe)
}

void note_work() {
  if (::getpid() == supervised) facts->has_worked = true;
}

/// Returns in a child. The program would inherit the shell's background commands, and one that
/// waits for any child, as `time` does, would drop their status.
void leave_children_behind() {
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::sigprocmask(SIG_BLOCK, &all, &before);  // NOLINT(concurrency-mt-unsafe): one thread
  if (const pid_t program = real_fork(); program > 0) {
    close_all_but_input_and_output();
    nexa::pipes::stand_in_until_end(program, all);
  }
  ::sigprocmask(SIG_SETMASK, &before, nullptr);  // NOLINT(concurrency-mt-unsafe)
}

}  // namespace

NEXA_REPLACE(int, pipe, (int* ends)) {
  const int status = real_pipe(ends);
  if (status != 0) return status;
  new_input = ends[0];
  new_pipe = ends[1];
  return status;
}

// A here-document is a pipe without a child, and its descriptor may be used again.
NEXA_REPLACE(int, close, (int descriptor)) {
  if (descriptor == new_pipe) new_pipe = -1;
  if (descriptor == own_pipe) own_pipe = -1;
  if (descriptor == new_input) new_input = -1;
  if (descriptor == next_input) next_input = -1;
  return static_cast<int>(::syscall(SYS_close, descriptor));
}

NEXA_REPLACE(pid_t, fork, ()) {
  note_work();
  if (relayed_pipe != 0 && is_output_broken()) ++commands_since_break;
  const pid_t child = real_fork();
  if (child < 0) return child;
  if (child == 0) own_pipe = new_pipe;
  nexa::pipes::note_child(child, next_input >= 0);
  next_input = child == 0 ? -1 : new_input;
  new_input = new_pipe = -1;
  return child;
}

// A subshell within a writer has no parent of its own.
NEXA_REPLACE(pid_t, waitpid, (pid_t process, int* status, int options)) {
  const pid_t child = real_waitpid(process, status, options);
  if (child <= 0 || status == nullptr) return child;
  if (WIFSIGNALED(*status) && WTERMSIG(*status) == SIGPIPE &&
      pipe_at(STDOUT_FILENO) == relayed_pipe && is_output_broken() && hides_sigpipe())
    *status = 0;
  nexa::pipes::note_status(child, *status);
  return child;
}

NEXA_REPLACE(int, dup2, (int from, int to)) {
  const int status = real_dup2(from, to);
  if (status != STDOUT_FILENO) return status;
  if (from != own_pipe && from != STDERR_FILENO && pipe_at(from) == 0) note_work();
  if (from == own_pipe) become_supervised_writer(true);
  own_pipe = -1;
  return status;
}

NEXA_REPLACE(int, execve, (const char* path, char* const* words, char* const* variables)) {
  const bool has_children = nexa::pipes::note_exec(words);
  if (relayed_pipe != 0 && ::getpid() != supervised && pipe_at(STDOUT_FILENO) == relayed_pipe)
    become_supervised_writer(hides_sigpipe());
  if (::getpid() == supervised) facts->is_program = true;
  if (has_children) leave_children_behind();
  return real_execve(path, words, variables);
}
