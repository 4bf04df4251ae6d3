#include "isolation/sandbox/pipes/pipe_relay.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstring>
#include <ctime>

namespace nexa::pipes {
namespace {

constexpr int signal_status = 128;
/// So much more is taken and discarded after the reader has left, within `patience_ms`. A writer
/// that needs no more ends with its own status, so that `2>&1 | head` hides no error.
constexpr ssize_t most_discarded_bytes = ssize_t{1} << 20;
constexpr long patience_ms = 2000;

long now_ms() {
  timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1'000'000;
}

/// Zero-terminated, and empty after an error.
template <size_t Size>
void read_task_file(pid_t process, const char* name, char (&text)[Size]) {  // NOLINT: no runtime
  static_cast<void>(std::snprintf(text, Size, "/proc/%d/task/%d/%s", process, process, name));
  const int file = ::open(text, O_RDONLY);
  const ssize_t count = ::read(file, text, Size - 1);
  text[count < 0 ? 0 : count] = '\0';
  ::close(file);
}

/// After the reader has left, only the next write proves that the writer had more to say. But
/// `tail -f` writes nothing, and waits for the pipe to break.
bool runs_tail(pid_t process) {  // NOLINT(misc-no-recursion)
  char text[512];                // NOLINT(modernize-avoid-c-arrays): no C++ runtime
  read_task_file(process, "comm", text);
  if (std::strcmp(text, "tail\n") == 0) return true;
  read_task_file(process, "children", text);
  pid_t child = 0;
  for (const char* at = text; *at != '\0'; ++at) {
    if (*at == ' ' && runs_tail(child)) return true;
    child = *at == ' ' ? 0 : child * 10 + (*at - '0');
  }
  return false;
}

/// A sender that has ended was a short command such as `kill`.
bool is_of_script(pid_t sender) {
  const pid_t group = ::getpgid(sender);
  return sender != 0 && sender != ::getpid() &&
         (sender == ::getppid() || group < 0 || group == ::getpgrp());
}

ssize_t pending_bytes() {
  int count = 0;
  ::ioctl(STDIN_FILENO, FIONREAD, &count);
  return count;
}

/// Does not block. Each `splice` takes a whole page of the reader's pipe, so small pieces are
/// copied.
ssize_t transfer() {
  constexpr size_t most_bytes = size_t{1} << 20;
  pollfd output{STDOUT_FILENO, POLLOUT, 0};
  const auto pending = static_cast<size_t>(pending_bytes());
  if (pending >= PIPE_BUF || ::poll(&output, 1, 0) != 1)
    return ::splice(STDIN_FILENO, nullptr, STDOUT_FILENO, nullptr, most_bytes, SPLICE_F_NONBLOCK);
  char piece[PIPE_BUF];  // NOLINT(modernize-avoid-c-arrays): no C++ runtime
  const ssize_t count = ::read(STDIN_FILENO, piece, pending);  // whole writes
  return count <= 0 ? count : ::write(STDOUT_FILENO, piece, static_cast<size_t>(count));
}

class Relay {
 public:
  enum class State : unsigned char {
    open,
    unread,     ///< the reader has left
    refused,    ///< closed, since the writer then had too much more
    abandoned,  ///< closed for `tail`
    finished,   ///< at the end of the output
  };

  Relay(pid_t writer, bool is_patient)
      : writer_(writer), may_discard_(is_patient ? most_discarded_bytes : 0) {}

  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] bool is_open() const { return state_ <= State::unread; }

  /// One step. True if the descriptor `other` is readable.
  bool advance(int other, bool may_wait = true) {
    // NOLINTNEXTLINE(modernize-avoid-c-arrays): no C++ runtime
    pollfd polled[]{{is_open() && !is_full_ ? STDIN_FILENO : -1, POLLIN, 0},
                    {state_ == State::open ? STDOUT_FILENO : -1, is_full_ ? writable : none, 0},
                    {other, POLLIN, 0}};
    constexpr int between_looks_ms = 100;
    const int patience = state_ == State::unread ? between_looks_ms : -1;
    if (::poll(polled, 3, may_wait ? patience : 0) == 0 && state_ == State::unread &&
        runs_tail(writer_))
      close(State::abandoned);
    const auto& [input, output, signal] = polled;
    if ((input.revents & POLLIN) != 0 || (is_full_ && output.revents != 0)) {
      move_bytes();
    } else if (input.revents != 0) {
      close(State::finished);
    } else if (output.revents != 0) {
      state_ = State::unread;
    }
    return signal.revents != 0;
  }

  /// Passes on what has been written, so that the next command's output follows it.
  void drain() {
    const ssize_t end = moved_ + (is_open() ? pending_bytes() : 0);
    while (state_ == State::open && moved_ < end) advance(-1);
    if (is_open()) advance(-1, false);
  }

 private:
  static constexpr short writable = POLLOUT;
  static constexpr short none = 0;

  void move_bytes() {
    if (state_ == State::unread) {
      char piece[16 * PIPE_BUF];  // NOLINT(modernize-avoid-c-arrays): no C++ runtime
      return discard(::read(STDIN_FILENO, piece, sizeof piece));
    }
    const ssize_t count = transfer();
    moved_ += count > 0 ? count : 0;
    is_full_ = count < 0 && errno == EAGAIN;
    if (count >= 0 || is_full_) return;
    if (errno != EPIPE) ::_exit(1);
    state_ = State::unread;
    // A small piece has been read already.
    if (pending_bytes() == 0) discard(1);
  }

  void discard(ssize_t count) {
    if (first_discard_ms_ == 0) first_discard_ms_ = now_ms();
    may_discard_ -= count;
    if (may_discard_ < 0 || now_ms() - first_discard_ms_ > patience_ms) close(State::refused);
  }

  void close(State state) {
    ::close(STDIN_FILENO);
    ::close(STDOUT_FILENO);
    state_ = state;
  }

  pid_t writer_;
  ssize_t may_discard_;
  long first_discard_ms_ = 0;
  State state_ = State::open;
  ssize_t moved_ = 0;
  bool is_full_ = false;  ///< the reader's pipe
};

/// Returns the writer's status.
int relay_while_running(Relay& relay, pid_t writer, const sigset_t& signals) {
  const int received = ::signalfd(-1, &signals, 0);
  if (received < 0) ::_exit(1);
  for (int status = 0;;) {
    signalfd_siginfo sent{};
    if (!relay.advance(received) || ::read(received, &sent, sizeof sent) < 0) continue;
    if (::wait4(writer, &status, WNOHANG, nullptr) != 0) return status;
    // The script knows only this process. Others signal the writer itself.
    if (sent.ssi_signo != SIGCHLD && is_of_script(static_cast<pid_t>(sent.ssi_pid)))
      ::kill(writer, static_cast<int>(sent.ssi_signo));
  }
}

}  // namespace

void relay_until_end(pid_t writer, const sigset_t& signals, const bool& is_program,
                     bool is_patient) {
  Relay relay(writer, is_patient);
  const int status = relay_while_running(relay, writer, signals);
  const int code = WIFSIGNALED(status) ? signal_status + WTERMSIG(status) : WEXITSTATUS(status);
  const bool was_refused = relay.state() == Relay::State::refused;
  const bool was_cut = was_refused || relay.state() == Relay::State::abandoned;
  // A subshell that exits with the status of SIGPIPE has skipped its further commands.
  const bool is_excused = code == signal_status + SIGPIPE
                              ? was_cut && (is_program || WIFSIGNALED(status))
                              : was_refused && WIFEXITED(status) && (is_program || code == 0);
  relay.drain();
  // The shell must not wait for what the writer has left in the background.
  if (relay.is_open() && ::fork() <= 0) {
    while (relay.is_open()) relay.advance(-1);
  }
  ::_exit(!is_excused ? code : is_patient ? 0 : signal_status + SIGPIPE);
}

}  // namespace nexa::pipes
