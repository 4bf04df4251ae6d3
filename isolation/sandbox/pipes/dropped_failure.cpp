// In `echo "$(zcat broken.gz | wc -l)"`, `set -e` aborts the subshell, and bash drops its status.
// The script then runs on as in any shell, but fails at its end.
//
// An ERR trap would see the same, but it keeps bash from replacing a subshell by its last command,
// so that `kill $!` misses that command.

#include "isolation/sandbox/pipes/dropped_failure.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <cstdio>

#include "isolation/sandbox/pipes/replaced.hpp"

namespace nexa::pipes {
namespace {

const pid_t script = ::getpid();
/// A `bool` that all subshells share: a pipe has aborted one of them.
void* const was_aborted =
    ::mmap(nullptr, sizeof(bool), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
bool has_failed_writer = false;

auto* const real_exit = replaced<void(int)>("exit");
auto* const real_jump = replaced<void(void*, int)>("siglongjmp");

/// Bash carries out `set -e` by a jump with its value ERREXIT, and never within a condition.
void jump(void* target, int value) {
  constexpr int errexit = 4;
  if (value == errexit && has_failed_writer && ::getpid() != script && was_aborted != MAP_FAILED)
    *static_cast<bool*>(was_aborted) = true;
  real_jump(target, value);
}

}  // namespace

void note_failed_writer(bool has_failed) {
  has_failed_writer = has_failed;
}

void exit_if_failure_was_dropped() {
  if (::getpid() != script || was_aborted == MAP_FAILED || !*static_cast<bool*>(was_aborted))
    return;
  ::dprintf(STDERR_FILENO, "a pipe has failed in a subshell, such as $(a | b) or <(a | b)\n");
  real_exit(1);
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
