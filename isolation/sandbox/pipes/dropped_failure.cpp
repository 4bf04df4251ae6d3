// Bash drops the status of `$(...)` in a command's arguments, of `<(...)`, and of a background
// command. So each shell process keeps a table of its children. It runs on after such a failure, as
// any shell does, but ends with that status, which its own parent judges in the same way.

#include "isolation/sandbox/pipes/dropped_failure.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <csignal>
#include <cstring>
#include <span>
#include <string_view>

#include "isolation/sandbox/pipes/background_command.hpp"
#include "isolation/sandbox/pipes/replaced.hpp"

namespace nexa::pipes {
namespace {

/// A `bool` that all subshells share; see `is_background_failure`.
void* const killed_any =
    ::mmap(nullptr, sizeof(bool), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

struct Child {
  enum class Kind : unsigned char {
    unknown,
    settled,  ///< the script has or will get its status, or has killed it
    background,
    substitution,
  };
  static constexpr int running = -1;

  pid_t process;
  pid_t first;  ///< of its pipe, as in `jobs -p`
  pid_t last;   ///< of its pipe, as in `$!`
  int line;
  int code;
  Kind kind;

  [[nodiscard]] bool is_named_by(long name) const {
    return kind == Kind::background && (name == process || name == first || name == last);
  }
  [[nodiscard]] bool has_failed() const {
    const bool has_killed_any = killed_any != MAP_FAILED && *static_cast<bool*>(killed_any);
    return kind == Kind::substitution
               ? code > 0
               : kind == Kind::background && is_background_failure(code, has_killed_any);
  }
  [[nodiscard]] bool runs_in_background() const {
    return kind == Kind::background && code == running;
  }
};

std::array<Child, 1U << 16U> table;
std::span<Child> children(table.data(), 0);
pid_t first_of_pipe = 0;

const pid_t job_init = ::getppid();

const auto* const background_process = shell_symbol<pid_t>("last_asynchronous_pid");
const auto* const substitution_process = shell_symbol<pid_t>("current_command_subst_pid");
const auto* const has_errexit = shell_symbol<int>("exit_immediately_on_error");
const auto* const has_pipefail = shell_symbol<int>("pipefail_opt");
const auto* const expands_condition = shell_symbol<int>("comsub_ignore_return");
auto* const current_line = shell_symbol<int()>("executing_line_number");
auto* const real_wait = shell_symbol<BuiltinFunction>("wait_builtin");
auto* const running_builtin = shell_symbol<BuiltinFunction*>("this_shell_builtin");

auto* const real_exit = replaced<void(int)>("exit");
auto* const real_kill = replaced<int(pid_t, int)>("kill");

int value_of(const int* variable) {
  return variable == nullptr ? 0 : *variable;
}

/// Bash does not say whether `((...))` is a condition, and it nearly always is.
bool must_succeed() {
  return value_of(has_errexit) != 0 && value_of(has_pipefail) != 0 && current_line != nullptr &&
         value_of(expands_condition) == 0 && std::strncmp(current_command(), "((", 2) != 0;
}

Child::Kind kind_of(pid_t child) {
  if (child == value_of(background_process)) return Child::Kind::background;
  return child == value_of(substitution_process) ? Child::Kind::substitution : Child::Kind::settled;
}

/// Bash records what a child is only after the fork.
std::span<Child> known_children() {
  if (!children.empty() && children.back().kind == Child::Kind::unknown)
    children.back().kind = kind_of(children.back().process);
  return children;
}

void hand_over(pid_t process, int line) {
  ::sigqueue(job_init, handover_signal, std::bit_cast<sigval>(Handover{process, line}));
}

void note_any_kill() {
  if (killed_any != MAP_FAILED) *static_cast<bool*>(killed_any) = true;
  hand_over(0, 0);
}

/// Zero for anything but a process ID.
pid_t process_in(const char* word) {
  constexpr pid_t most_processes = 1 << 22;  // PID_MAX_LIMIT
  pid_t process = 0;
  for (; *word >= '0' && *word <= '9' && process < most_processes; ++word)
    process = process * 10 + (*word - '0');
  return *word == '\0' ? process : 0;
}

/// `wait` returns the status of its last operand, or with `-n` that of the next job to end.
int wait_and_settle(const Words* words) {
  *running_builtin = real_wait;  // or no trap could interrupt it
  const int status = real_wait(words);
  if (status == 0 || words == nullptr) return status;
  const bool is_any = std::strncmp(*words->word, "-n", 2) == 0;
  while (words->next != nullptr) words = words->next;
  pid_t name = is_any ? 0 : process_in(*words->word);
  for (const Child& child : known_children()) {
    if (name == 0 && child.kind == Child::Kind::background && child.code == status)
      name = child.last;
  }
  for (Child& child : children) {
    if (child.is_named_by(name) && child.has_failed()) child.kind = Child::Kind::settled;
  }
  return status;
}

void end_shell(bool may_fail) {
  sigset_t ends;
  sigset_t before;
  ::sigemptyset(&ends);
  ::sigaddset(&ends, SIGCHLD);
  ::sigprocmask(SIG_BLOCK, &ends, &before);  // NOLINT(concurrency-mt-unsafe): one thread
  for (const Child& child : known_children()) {
    if (child.runs_in_background()) hand_over(child.process, child.line);
  }
  const auto failed = std::ranges::find_if(children, &Child::has_failed);
  if (may_fail && failed != children.end()) {
    if (failed->kind == Child::Kind::substitution) {
      report_failure(failed->line, failed->code, "$(...)");
    } else {
      report_failure(failed->line, failed->code);
    }
    real_exit(failed->code);
  }
  // Bash's handler would reap a child that has been handed over.
  const struct sigaction by_default {};
  if (!children.empty()) ::sigaction(SIGCHLD, &by_default, nullptr);
  ::sigprocmask(SIG_SETMASK, &before, nullptr);  // NOLINT(concurrency-mt-unsafe)
}

}  // namespace

// Bash blocks SIGCHLD around a fork, so only here may the table shrink.
void note_child(pid_t child, bool reads_pipe) {
  const auto is_over = [&](const Child& each) {
    return child == 0 || !(each.has_failed() || each.runs_in_background());
  };
  const auto over = std::ranges::remove_if(known_children(), is_over);
  children = children.first(children.size() - over.size());
  if (child == 0) return;
  if (!reads_pipe) first_of_pipe = child;
  for (Child& each : children) {
    if (each.first == first_of_pipe) each.last = child;
  }
  const bool has_reused_id = kind_of(child) != Child::Kind::settled;
  if (!must_succeed() || has_reused_id || children.size() == table.size()) return;
  children = {table.data(), children.size() + 1};
  children.back() = {.process = child,
                     .first = first_of_pipe,
                     .last = child,
                     .line = std::max(1, current_line()),
                     .code = Child::running,
                     .kind = Child::Kind::unknown};
}

void note_status(pid_t child, int status) {
  for (Child& each : children) {
    if (each.process == child && each.code == Child::running) each.code = exit_code_of(status);
  }
}

bool note_exec(const char* const* words) {
  for (; *words != nullptr; ++words) {
    const std::string_view word = *words;
    if (word.ends_with("kill") || word.ends_with("killall")) note_any_kill();
  }
  end_shell(true);
  return std::ranges::any_of(children, &Child::runs_in_background);
}

// What the script itself stops has not failed.
NEXA_REPLACE(int, kill, (pid_t process, int signal)) {
  constexpr std::array stopping{SIGHUP, SIGINT, SIGQUIT, SIGKILL, SIGTERM};
  if (!std::ranges::contains(stopping, signal)) return real_kill(process, signal);
  if (!std::ranges::contains(known_children(), process, &Child::process)) note_any_kill();
  for (Child& child : children) {
    if (child.is_named_by(process) && !child.has_failed()) child.kind = Child::Kind::settled;
  }
  if (process > 0) hand_over(process, 0);
  return real_kill(process, signal);
}

NEXA_REPLACE(void, exit, (int status)) {
  end_shell(status == 0);
  real_exit(status);
}

NEXA_BUILTIN(wait, wait_and_settle);

}  // namespace nexa::pipes
