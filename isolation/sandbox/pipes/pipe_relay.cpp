#include "isolation/sandbox/pipes/pipe_relay.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstring>
#include <ctime>

#include "isolation/sandbox/pipes/background_command.hpp"

namespace nexa::pipes {
namespace {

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

bool any_of_family(pid_t process, bool (*test)(pid_t)) {  // NOLINT(misc-no-recursion)
  if (test(process)) return true;
  char text[512];  // NOLINT(modernize-avoid-c-arrays): no C++ runtime
  read_task_file(process, "children", text);
  pid_t child = 0;
  for (const char* at = text; *at != '\0'; ++at) {
    if (*at == ' ' && any_of_family(child, test)) return true;
    child = *at == ' ' ? 0 : child * 10 + (*at - '0');
  }
  return false;
}

/// After the reader has left, only the next write proves that the writer had more to say. But
/// `tail -f` writes nothing, and waits for the pipe to break.
bool is_tail(pid_t process) {
  char text[64];  // NOLINT(modernize-avoid-c-arrays): no C++ runtime
  read_task_file(process, "comm", text);
  return std::strcmp(text, "tail\n") == 0;
}

/// The inode of the regular file or pipe that is open with this access, or zero.
ino_t file_at(pid_t process, int descriptor, mode_t access) {
  char path[64];  // NOLINT(modernize-avoid-c-arrays): no C++ runtime
  static_cast<void>(std::snprintf(path, sizeof path, "/proc/%d/fd/%d", process, descriptor));
  struct stat link {};
  struct stat file {};
  // By number, because `stat` is no symbol of glibc before 2.33.
  ::syscall(SYS_newfstatat, AT_FDCWD, path, &link, AT_SYMLINK_NOFOLLOW);
  if ((link.st_mode & access) != 0) ::syscall(SYS_newfstatat, AT_FDCWD, path, &file, 0);
  return S_ISREG(file.st_mode) || S_ISFIFO(file.st_mode) ? file.st_ino : 0;
}

/// Such as `tee`, whose copy SIGPIPE would cut short. What it has inherited from the shell does not
/// count, nor a pipe to itself. A shell keeps its own descriptors above these.
bool has_further_output(pid_t process) {
  constexpr int last_descriptor = 9;
  for (int descriptor = STDERR_FILENO + 1; descriptor <= last_descriptor; ++descriptor) {
    const ino_t file = file_at(process, descriptor, S_IWUSR);
    if (file != 0 && file != file_at(::getppid(), descriptor, S_IWUSR) &&
        file != file_at(process, descriptor - 1, S_IRUSR))
      return true;
  }
  return false;
}

/// To all files together. Zero if the kernel does not count them.
ssize_t written_bytes(pid_t process) {
  char text[512];  // NOLINT(modernize-avoid-c-arrays): no C++ runtime
  read_task_file(process, "io", text);
  constexpr const char* key = "wchar: ";
  const char* const line = std::strstr(text, key);
  ssize_t bytes = 0;
  for (const char* at = line == nullptr ? "" : line + std::strlen(key); *at >= '0' && *at <= '9';
       ++at)
    bytes = bytes * 10 + (*at - '0');
  return bytes;
}

/// A sender that has ended was a short command such as `kill`.
bool is_of_script(pid_t sender) {
  const pid_t group = ::getpgid(sender);
  return sender != 0 && sender != ::getpid() &&
         (sender == ::getppid() || group < 0 || group == ::getpgrp());
}

/// The script knows only this process. Others signal the program itself.
void pass_on(int signal, pid_t sender, pid_t program) {
  if (signal != SIGCHLD && is_of_script(sender)) ::syscall(SYS_kill, program, signal);
}

ssize_t pending_bytes() {
  int count = 0;
  ::ioctl(STDIN_FILENO, FIONREAD, &count);
  return count;
}

/// Does not block. Each `splice` takes a whole page of the reader's pipe, so small pieces are
/// copied. `taken` grows by what has left the writer's pipe.
ssize_t transfer(ssize_t& taken) {
  constexpr size_t most_bytes = size_t{1} << 20;
  pollfd output{STDOUT_FILENO, POLLOUT, 0};
  const auto pending = static_cast<size_t>(pending_bytes());
  const bool is_copied = pending < PIPE_BUF && ::poll(&output, 1, 0) == 1;
  char piece[PIPE_BUF];  // NOLINT(modernize-avoid-c-arrays): no C++ runtime
  const ssize_t count = is_copied ? ::read(STDIN_FILENO, piece, pending)  // whole writes
                                  : ::splice(STDIN_FILENO, nullptr, STDOUT_FILENO, nullptr,
                                             most_bytes, SPLICE_F_NONBLOCK);
  taken += count > 0 ? count : 0;
  return count <= 0 || !is_copied ? count
                                  : ::write(STDOUT_FILENO, piece, static_cast<size_t>(count));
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

  Relay(pid_t writer, const WriterFacts& facts, bool is_patient)
      : writer_(writer), facts_(facts), may_discard_(is_patient ? most_discarded_bytes : 0) {}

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
        any_of_family(writer_, is_tail))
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
    const ssize_t count = transfer(moved_);
    is_full_ = count < 0 && errno == EAGAIN;
    if (count >= 0 || is_full_) return;
    if (errno != EPIPE) ::_exit(1);
    state_ = State::unread;
    // A small piece has been read already.
    if (pending_bytes() == 0) discard(0);
  }

  void discard(ssize_t count) {
    moved_ += count;
    if (first_discard_ms_ == 0) first_discard_ms_ = now_ms();
    may_discard_ -= count;
    if (may_discard_ >= 0 && now_ms() - first_discard_ms_ <= patience_ms) return;
    if (!has_written_elsewhere() && !any_of_family(writer_, has_further_output))
      return close(State::refused);
    first_discard_ms_ = 0;
    may_discard_ = most_discarded_bytes;
  }

  /// Also an error message, after which only its own status says whether it has failed.
  [[nodiscard]] bool has_written_elsewhere() const {
    if (!facts_.is_program) return false;
    // The kernel counts a write only when it returns.
    siginfo_t change{};
    ::syscall(SYS_kill, writer_, SIGSTOP);
    ::waitid(P_PID, static_cast<id_t>(writer_), &change, WSTOPPED | WEXITED | WNOWAIT);
    const bool has_written = written_bytes(writer_) > moved_ + pending_bytes();
    ::syscall(SYS_kill, writer_, SIGCONT);
    return has_written;
  }

  void close(State state) {
    ::close(STDIN_FILENO);
    ::close(STDOUT_FILENO);
    state_ = state;
  }

  pid_t writer_;
  const WriterFacts& facts_;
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
    pass_on(static_cast<int>(sent.ssi_signo), static_cast<pid_t>(sent.ssi_pid), writer);
  }
}

}  // namespace

void relay_until_end(pid_t writer, const sigset_t& signals, const WriterFacts& facts,
                     bool is_patient) {
  ::prctl(PR_SET_NAME, helper_name);
  Relay relay(writer, facts, is_patient);
  const int status = relay_while_running(relay, writer, signals);
  const int code = exit_code_of(status);
  const bool was_refused = relay.state() == Relay::State::refused;
  const bool was_cut = was_refused || relay.state() == Relay::State::abandoned;
  const bool is_program = facts.is_program;
  // A subshell that ends so has skipped its further commands.
  const bool is_excused =
      code == signal_status + SIGPIPE
          ? was_cut && (is_program || (WIFSIGNALED(status) && !facts.has_worked))
          : was_refused && WIFEXITED(status) && (is_program || code == 0);
  relay.drain();
  // The shell must not wait for what the writer has left in the background.
  if (relay.is_open() && ::fork() <= 0) {
    while (relay.is_open()) relay.advance(-1);
  }
  ::_exit(!is_excused ? code : is_patient ? 0 : signal_status + SIGPIPE);
}

void stand_in_until_end(pid_t program, const sigset_t& signals) {
  ::prctl(PR_SET_NAME, helper_name);
  for (int status = 0;;) {
    if (::wait4(program, &status, WNOHANG, nullptr) != 0) ::_exit(exit_code_of(status));
    if (siginfo_t sent{}; ::sigwaitinfo(&signals, &sent) > 0)
      pass_on(sent.si_signo, sent.si_pid, program);
  }
}

}  // namespace nexa::pipes
