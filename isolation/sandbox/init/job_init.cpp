// The first process of a job from a job file: `nexa-init OUTPUT... '' COMMAND...`.
//
// A command can end before its work is done, as in `tee >(gzip > copy.gz)`. To kill the rest would
// cut outputs short, and to wait for all of it would never end for a server. So the job goes on
// while the remaining processes work. It is linked statically, because an image may have no C
// library.

#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <map>
#include <optional>
#include <span>

#include "base/os/portable.hpp"
#include "isolation/sandbox/init/remaining_work.hpp"
#include "isolation/sandbox/pipes/background_command.hpp"

namespace nexa::isolation {
namespace {

sigset_t only(int signal) {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, signal);
  return signals;
}

/// The command, and all processes that lose their parent.
class Children {
 public:
  explicit Children(pid_t command) : command_(command) {}

  /// Returns the command's status.
  int wait_for_command() {
    while (!status_ && reap(0) > 0) {
    }
    return status_.value_or(W_EXITCODE(1, 0));
  }

  /// Waits for a moment. False as soon as none is left, or the job has failed.
  bool remain() {
    pid_t reaped = 0;
    while ((reaped = reap(WNOHANG)) > 0) {
    }
    if (reaped < 0 || failure_code_ != 0) return false;
    const sigset_t ends = only(SIGCHLD);
    ::sigtimedwait(&ends, nullptr, &RemainingWork::between_looks);
    return true;
  }

  /// Reports the first failure of a script's background command, and returns its status or zero.
  [[nodiscard]] int report() const {
    if (failure_code_ != 0) pipes::report_failure(failure_line_, failure_code_);
    return failure_code_;
  }

 private:
  pid_t reap(int options) {
    int status = 0;
    const pid_t child = ::waitpid(-1, &status, options);
    if (child <= 0) return child;
    if (child == command_ && !status_) status_ = status;
    take_handovers();
    const auto line = lines_.extract(child);
    const int code = pipes::exit_code_of(status);
    if (failure_code_ == 0 && line && line.mapped() != 0 &&
        pipes::is_background_failure(code, lines_.contains(0))) {
      failure_line_ = line.mapped();
      failure_code_ = code;
    }
    return child;
  }

  void take_handovers() {
    const sigset_t handovers = only(pipes::handover_signal);
    constexpr timespec at_once{};
    for (siginfo_t sent{}; ::sigtimedwait(&handovers, &sent, &at_once) > 0;) {
      const auto handover = std::bit_cast<pipes::Handover>(sent.si_value);
      lines_[handover.process] = handover.line;
    }
  }

  pid_t command_;
  std::optional<int> status_;
  std::map<pid_t, int> lines_;
  int failure_line_ = 0;
  int failure_code_ = 0;
};

/// With the statuses of a shell.
[[noreturn]] void become(char** command, const sigset_t& signals) {
  constexpr int not_executable = 126;
  constexpr int not_found = 127;
  ::sigprocmask(SIG_SETMASK, &signals, nullptr);  // NOLINT(concurrency-mt-unsafe): one thread
  ::execvp(*command, command);
  const int status = errno == ENOENT ? not_found : not_executable;
  std::perror(*command);
  ::_exit(status);
}

/// The first process of a PID namespace survives its own signal, and reports it as a shell would.
int end_like(int status) {
  if (WIFSIGNALED(status)) {
    constexpr rlimit no_core{};
    const sigset_t signal = only(WTERMSIG(status));
    ::setrlimit(RLIMIT_CORE, &no_core);
    ::sigprocmask(SIG_UNBLOCK, &signal, nullptr);  // NOLINT(concurrency-mt-unsafe)
    ::kill(::getpid(), WTERMSIG(status));
  }
  return pipes::exit_code_of(status);
}

int run(std::span<char*> words) {
  const auto end = std::ranges::find_if(words, [](const char* word) { return *word == '\0'; });
  if (words.end() - end < 2) return 2;
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::sigprocmask(SIG_BLOCK, &all, &before);  // NOLINT(concurrency-mt-unsafe)
  // Other jobs run this program from the same file, which this one must not reach.
  base::close_from(STDERR_FILENO + 1);
  ::prctl(PR_SET_DUMPABLE, 0);
  ::prctl(PR_SET_NAME, "nexa-init");
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const pid_t command = ::fork();
  if (command == 0) become(&end[1], before);
  if (command < 0) {
    std::perror("fork");
    return 1;
  }
  Children children(command);
  if (const int status = children.wait_for_command(); status != 0) return end_like(status);
  RemainingWork work({words.begin(), end});
  while (children.remain()) {
    if (work.goes_on()) continue;
    return work.stop() ? 0 : 1;
  }
  work.report_wait();
  return children.report();
}

}  // namespace
}  // namespace nexa::isolation

int main(int count, char** words) {
  return nexa::isolation::run(std::span(words, static_cast<std::size_t>(count)).subspan(1));
}
