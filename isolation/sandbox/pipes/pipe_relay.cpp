#include "isolation/sandbox/pipes/pipe_relay.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>

namespace nexa::pipes {
namespace {

constexpr int signal_status = 128;
/// After the reader has left, the next write is the proof that the writer had more to say. But
/// `tail -f` waits for the pipe to break.
constexpr int wait_for_next_write_ms = 2000;

/// A sender that has ended was a short command such as `kill`.
bool is_of_script(pid_t sender) {
  const pid_t group = ::getpgid(sender);
  return sender != 0 && sender != ::getpid() &&
         (sender == ::getppid() || group < 0 || group == ::getpgrp());
}

class Relay {
 public:
  enum class State : unsigned char {
    open,
    unread,     ///< the reader has left
    refused,    ///< closed, since the writer then had more
    abandoned,  ///< closed, since it then had nothing
    finished,   ///< at the end of the output
  };

  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] bool is_open() const { return state_ <= State::unread; }

  /// One step. True if the descriptor `other` is readable.
  bool advance(int other, bool may_wait = true) {
    // NOLINTNEXTLINE(modernize-avoid-c-arrays): no C++ runtime
    pollfd polled[]{{is_open() && !is_full_ ? STDIN_FILENO : -1, POLLIN, 0},
                    {state_ == State::open ? STDOUT_FILENO : -1, is_full_ ? writable : none, 0},
                    {other, POLLIN, 0}};
    const int patience = state_ == State::unread ? wait_for_next_write_ms : -1;
    if (::poll(polled, 3, may_wait ? patience : 0) == 0 && may_wait) close(State::abandoned);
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

 private:
  static constexpr short writable = POLLOUT;
  static constexpr short none = 0;

  void move_bytes() {
    constexpr size_t most_bytes = size_t{1} << 20;
    const bool is_moved =
        ::splice(STDIN_FILENO, nullptr, STDOUT_FILENO, nullptr, most_bytes, SPLICE_F_NONBLOCK) >= 0;
    is_full_ = !is_moved && errno == EAGAIN;
    if (is_moved || is_full_) return;
    if (errno != EPIPE) ::_exit(1);
    close(State::refused);
  }

  void close(State state) {
    ::close(STDIN_FILENO);
    ::close(STDOUT_FILENO);
    state_ = state;
  }

  State state_ = State::open;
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

bool is_sigpipe(int status) {
  return WIFSIGNALED(status) ? WTERMSIG(status) == SIGPIPE
                             : WIFEXITED(status) && WEXITSTATUS(status) == signal_status + SIGPIPE;
}

void relay_until_end(pid_t writer, const sigset_t& signals, const bool& has_children) {
  Relay relay;
  const int status = relay_while_running(relay, writer, signals);
  const bool was_refused = relay.state() == Relay::State::refused;
  const bool is_excused = is_sigpipe(status)
                              ? was_refused || relay.state() == Relay::State::abandoned
                              : was_refused && !has_children && WIFEXITED(status);
  const int code = WIFSIGNALED(status) ? signal_status + WTERMSIG(status) : WEXITSTATUS(status);
  // The shell must wait neither for a slow reader nor for what the writer left in the background.
  if (relay.is_open()) relay.advance(-1, false);
  if (relay.is_open() && ::fork() <= 0) {
    while (relay.is_open()) relay.advance(-1);
  }
  ::_exit(is_excused ? 0 : code);
}

}  // namespace nexa::pipes
