// In `echo "$(zcat broken.gz | wc -l)"`, `set -e` aborts the subshell, and bash drops its status.
// So it does in `zcat broken.gz | wc -l & wait`. The script then runs on as in any shell, but fails
// at its end.
//
// An ERR trap would see the same, but it keeps bash from replacing a subshell by its last command,
// so that `kill $!` misses that command.

#include "isolation/sandbox/pipes/dropped_failure.hpp"

#include <dlfcn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstring>
#include <utility>

#include "isolation/sandbox/pipes/replaced.hpp"

namespace nexa::pipes {
namespace {

const pid_t script = ::getpid();
/// An `int` that all subshells share: the number of failures that they have dropped.
void* const dropped =
    ::mmap(nullptr, sizeof(int), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

enum class Role : unsigned char { other, in_pipe, in_background_pipe };
constexpr pid_t most_processes = 1 << 22;  // PID_MAX_LIMIT
Role roles[most_processes];                // NOLINT(modernize-avoid-c-arrays): no C++ runtime
pid_t latest_child = 0;
bool has_failed_pipe = false;  ///< since the latest child started

/// A process of a background pipe.
struct Member {
  pid_t process;
  pid_t pipe;       ///< its first process
  bool is_dropped;  ///< it has failed, and is counted
};
/// The latest ones. The failure of an earlier one cannot be settled.
constexpr unsigned most_members = 1024;
Member members[most_members];  // NOLINT(modernize-avoid-c-arrays): no C++ runtime
unsigned added_members = 0;

/// The starts of bash's `WORD_LIST` and `struct builtin`.
struct Words {
  const Words* next;
  const char* const* word;
};
struct Builtin {
  const char* name;
  int (*function)(const Words*);
};
int (*real_wait)(const Words*) = nullptr;

// Bash exports its variables for loadable builtins.
const auto* const background_process = shell_variable<pid_t>("last_asynchronous_pid");
const auto* const has_errexit = shell_variable<int>("exit_immediately_on_error");
const auto* const has_pipefail = shell_variable<int>("pipefail_opt");
const auto* const running_trap = shell_variable<int>("running_trap");
auto* const running_builtin =
    static_cast<decltype(real_wait)*>(::dlsym(RTLD_DEFAULT, "this_shell_builtin"));
auto* const find_builtin = reinterpret_cast<Builtin* (*)(const char*, int)>(
    ::dlsym(RTLD_DEFAULT, "builtin_address_internal"));

auto* const real_exit = replaced<void(int)>("exit");
auto* const real_jump = replaced<void(void*, int)>("siglongjmp");
auto* const real_kill = replaced<int(pid_t, int)>("kill");

/// Returns the new number.
int count_dropped(int change) {
  return dropped == MAP_FAILED
             ? 0
             : __atomic_add_fetch(static_cast<int*>(dropped), change, __ATOMIC_SEQ_CST);
}

Member* member_of(long process) {
  for (unsigned age = 1; age <= most_members && process > 0; ++age) {
    Member& member = members[(added_members - age) % most_members];
    if (member.process == process) return &member;
  }
  return nullptr;
}

Member* any_dropped() {
  for (Member& member : members) {
    if (member.is_dropped) return &member;
  }
  return nullptr;
}

/// The script has stopped the pipe of `one`, or `has_status` of it.
void settle(const Member* one, bool has_status) {
  for (Member& member : members) {
    if (one == nullptr || member.pipe != one->pipe) continue;
    if (!has_status && roles[member.process] == Role::in_background_pipe)
      roles[member.process] = Role::other;
    if (has_status && std::exchange(member.is_dropped, false)) count_dropped(-1);
  }
}

/// `wait` returns the status of its last operand, or with `-n` that of the next job to end.
int wait_and_settle(const Words* words) {
  *running_builtin = real_wait;  // or no trap could interrupt it
  const int status = real_wait(words);
  constexpr int no_such_job = 127;
  if (status == 0 || status == no_such_job || words == nullptr) return status;
  const bool is_any = std::strncmp(*words->word, "-n", 2) == 0;
  while (words->next != nullptr) words = words->next;
  long process = 0;
  const char* digit = *words->word;
  for (; *digit >= '0' && *digit <= '9' && process < most_processes; ++digit)
    process = process * 10 + (*digit - '0');
  settle(is_any || *digit != '\0' ? any_dropped() : member_of(process), true);
  return status;
}

void watch_wait() {
  if (real_wait != nullptr || find_builtin == nullptr || running_builtin == nullptr) return;
  Builtin* const wait = find_builtin("wait", 0);
  if (wait == nullptr) return;
  real_wait = wait->function;
  wait->function = wait_and_settle;
}

bool is_set(const int* option) {
  return option != nullptr && *option != 0;
}

/// That trap runs before `set -e` aborts, and may fork or exit.
bool is_in_error_trap() {
  constexpr int error_trap = NSIG + 2;
  return running_trap != nullptr && *running_trap == error_trap && is_set(has_errexit);
}

void note_abort() {
  if (has_failed_pipe && ::getpid() != script) count_dropped(1);
}

/// Bash carries out `set -e` by a jump with its value ERREXIT, and never within a condition.
void jump(void* target, int value) {
  constexpr int errexit = 4;
  if (value == errexit || is_in_error_trap()) note_abort();
  real_jump(target, value);
}

}  // namespace

void note_child(pid_t child, bool reads_pipe) {
  if (child != 0 && is_in_error_trap()) note_abort();
  if (child == 0 && std::exchange(added_members, 0) != 0) {
    for (Member& member : members) member = {};  // only their parent can settle them
  }
  const pid_t before = latest_child;
  latest_child = child;
  has_failed_pipe = false;
  roles[child] = Role::other;
  if (child == 0 || !reads_pipe || !is_set(has_pipefail)) return;
  // `$!` is the writer for a moment.
  const bool is_background =
      background_process != nullptr && *background_process == before && is_set(has_errexit);
  const bool continues = roles[before] == Role::in_background_pipe;
  roles[before] = roles[child] = is_background ? Role::in_background_pipe : Role::in_pipe;
  if (!is_background) return;
  watch_wait();
  if (!continues) members[added_members++ % most_members] = {before, before, false};
  const pid_t pipe = members[(added_members - 1) % most_members].pipe;
  members[added_members++ % most_members] = {child, pipe, false};
}

void note_status(pid_t child, int status) {
  constexpr int terminated = 128 + SIGTERM;
  if (status == 0) return;
  if (roles[child] == Role::in_pipe) has_failed_pipe = true;
  const bool was_stopped = WTERMSIG(status) == SIGTERM || WEXITSTATUS(status) == terminated;
  if (roles[child] != Role::in_background_pipe || was_stopped) return;
  count_dropped(1);
  if (Member* const member = member_of(child)) member->is_dropped = true;
}

void exit_if_failure_was_dropped() {
  if (::getpid() != script || count_dropped(0) <= 0) return;
  ::dprintf(STDERR_FILENO,
            "a pipe has failed in a subshell, such as $(a | b), <(a | b) or a | b &\n");
  real_exit(1);
}

// What the script itself stops has not failed.
NEXA_REPLACE(int, kill, (pid_t process, int signal)) {
  if (process > 0 && process < most_processes && signal != 0) roles[process] = Role::other;
  if (signal != 0) settle(member_of(process), false);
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
