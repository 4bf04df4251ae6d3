#include "io/os/process.hpp"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

namespace nexa::io {
namespace {

using core::Result;

FileDescriptor open_handle(pid_t number) {
  return FileDescriptor(static_cast<int>(::syscall(SYS_pidfd_open, number, 0U)));
}

/// What a child starts with, whatever this process has made of its own signals.
class Spawning {
 public:
  explicit Spawning(int passed_fd) {
    ::posix_spawn_file_actions_init(&actions_);
    ::posix_spawnattr_init(&attributes_);
    ::posix_spawn_file_actions_addopen(&actions_, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    ::posix_spawn_file_actions_adddup2(&actions_, STDERR_FILENO, STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions_, passed_fd, Process::passed_as);
    sigset_t none;
    ::sigemptyset(&none);
    sigset_t all;
    ::sigfillset(&all);
    ::posix_spawnattr_setsigmask(&attributes_, &none);
    ::posix_spawnattr_setsigdefault(&attributes_, &all);
    ::posix_spawnattr_setflags(
        &attributes_,
        static_cast<short>(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSID));
  }
  Spawning(const Spawning&) = delete;
  Spawning& operator=(const Spawning&) = delete;
  ~Spawning() {
    ::posix_spawn_file_actions_destroy(&actions_);
    ::posix_spawnattr_destroy(&attributes_);
  }
  int start(pid_t& number, char* const* arguments) {
    return ::posix_spawn(&number, arguments[0], &actions_, &attributes_, arguments, environ);
  }

 private:
  posix_spawn_file_actions_t actions_{};
  posix_spawnattr_t attributes_{};
};

}  // namespace

Result<Process> Process::start(const std::vector<std::string>& arguments, int passed_fd) {
  std::vector<std::string> copies = arguments;
  std::vector<char*> pointers;
  pointers.reserve(copies.size() + 1);
  for (std::string& argument : copies) pointers.push_back(argument.data());
  pointers.push_back(nullptr);
  pid_t number = 0;
  const int status = Spawning(passed_fd).start(number, pointers.data());
  if (status != 0) return system_error("start", arguments.front(), status);
  FileDescriptor handle = open_handle(number);
  if (!handle.is_open()) {
    const int reason = errno;
    ::kill(number, SIGKILL);
    ::waitpid(number, nullptr, 0);
    return system_error("watch", arguments.front(), reason);
  }
  return Process(number, std::move(handle), true);
}

Result<Process> Process::adopt(pid_t number) {
  FileDescriptor handle = open_handle(number);
  if (!handle.is_open()) return system_error("watch process", std::to_string(number), errno);
  return Process(number, std::move(handle), true);
}

Result<Process> Process::find(pid_t number) {
  FileDescriptor handle = open_handle(number);
  if (!handle.is_open()) {
    return system_error("find process", std::to_string(number), errno == ESRCH ? ENOENT : errno);
  }
  return Process(number, std::move(handle), false);
}

void Process::signal(int number) const {
  ::syscall(SYS_pidfd_send_signal, handle_.get(), number, nullptr, 0U);
}

int Process::reap() const {
  int status = 0;
  if (!is_child_ || ::waitpid(number_, &status, WNOHANG) != number_) return 0;
  return WIFSIGNALED(status) ? -WTERMSIG(status) : WEXITSTATUS(status);
}

void Process::kill() const {
  signal(SIGKILL);
  while (::waitpid(number_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

}  // namespace nexa::io
