// In `echo "$(zcat broken.gz | wc -l)"`, `set -e` aborts the subshell, and bash drops its status.
// So it does in `zcat broken.gz | wc -l & wait`. The script then runs on as in any shell, but fails
// at its end.
//
// An ERR trap would see the same, but it keeps bash from replacing a subshell by its last command,
// so that `kill $!` misses that command.

#include "isolation/sandbox/pipes/dropped_failure.hpp"

#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>

#include "isolation/sandbox/pipes/replaced.hpp"

namespace nexa::pipes {
namespace {

const pid_t script = ::getpid();
/// A `bool` that all subshells share: one of them has dropped a failure.
void* const was_dropped =
    ::mmap(nullptr, sizeof(bool), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

enum class Role : unsigned char { other, in_pipe, in_background_pipe };
constexpr pid_t most_processes = 1 << 22;  // PID_MAX_LIMIT
Role roles[most_processes];                // NOLINT(modernize-avoid-c-arrays): no C++ runtime
pid_t latest_child = 0;
bool has_failed_pipe = false;  ///< since the latest child started

// Bash exports its variables for loadable builtins.
const auto* const background_process = shell_variable<pid_t>("last_asynchronous_pid");
const auto* const has_errexit = shell_variable<int>("exit_immediately_on_error");
const auto* const has_pipefail = shell_variable<int>("pipefail_opt");

auto* const real_exit = replaced<void(int)>("exit");
auto* const real_jump = replaced<void(void*, int)>("siglongjmp");
auto* const real_kill = replaced<int(pid_t, int)>("kill");

void drop_failure() {
  if (was_dropped != MAP_FAILED) *static_cast<bool*>(was_dropped) = true;
}

bool is_set(const int* option) {
  return option != nullptr && *option != 0;
}

/// Bash carries out `set -e` by a jump with its value ERREXIT, and never within a condition.
void jump(void* target, int value) {
  constexpr int errexit = 4;
  if (value == errexit && has_failed_pipe && ::getpid() != script) drop_failure();
  real_jump(target, value);
}

}  // namespace

void note_child(pid_t child, bool reads_pipe) {
  const pid_t before = latest_child;
  latest_child = child;
  has_failed_pipe = false;
  roles[child] = Role::other;
  if (child == 0 || !reads_pipe || !is_set(has_pipefail)) return;
  // `$!` is the writer for a moment.
  const bool is_background = background_process != nullptr && *background_process == before;
  roles[child] = is_background && is_set(has_errexit) ? Role::in_background_pipe : Role::in_pipe;
  roles[before] = roles[child];
}

void note_status(pid_t child, int status) {
  constexpr int terminated = 128 + SIGTERM;
  if (status == 0) return;
  if (roles[child] == Role::in_pipe) has_failed_pipe = true;
  const bool was_stopped = WTERMSIG(status) == SIGTERM || WEXITSTATUS(status) == terminated;
  if (roles[child] == Role::in_background_pipe && !was_stopped) drop_failure();
}

void exit_if_failure_was_dropped() {
  if (::getpid() != script || was_dropped == MAP_FAILED || !*static_cast<bool*>(was_dropped))
    return;
  ::dprintf(STDERR_FILENO,
            "a pipe has failed in a subshell, such as $(a | b), <(a | b) or a | b &\n");
  real_exit(1);
}

// What the script itself stops has not failed.
NEXA_REPLACE(int, kill, (pid_t process, int signal)) {
  if (process > 0 && process < most_processes && signal != 0) roles[process] = Role::other;
  return real_kill(process, signal);
}

NEXA_REPLACE(void, siglongjmp, (void* target, int value)) {
  jump(target, value);
}

// The same in a fortified build.
NEXA_REPLACE(void, __longjmp_chk, (void* target, int value)) {
  jump(target, value);
}

NEXA_REPLACE(void, exit, (int status)) {
  if (status == 0) exit_if_failure_was_dropped();
  real_exit(status);
}

}  // namespace nexa::pipes
