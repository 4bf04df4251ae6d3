#include "isolation/sandbox/sandbox_process.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <utility>

#include "base/os/portable.hpp"
#include "base/os/run_program.hpp"
#include "isolation/sandbox/private_mounts.hpp"
#include "isolation/sandbox/sandbox_support.hpp"

namespace nexa::isolation {
namespace {

using core::Error;
using core::ErrorCode;
using core::Result;

/// What the child exits with where it cannot even start bubblewrap.
constexpr int exit_unreadable_input = 121;
constexpr int exit_not_prepared = 122;

/// Moves a descriptor out of the way of those that the child gets.
base::FileDescriptor high(int fd) {
  const base::FileDescriptor low(fd);
  constexpr int lowest = 20;
  return base::FileDescriptor(fd < 0 ? -1 : ::fcntl(fd, F_DUPFD_CLOEXEC, lowest));
}

/// By the kernel's calls, which change this thread alone: those of the C library would ask all
/// threads of the process that this one still shares its memory with.
bool become_nobody(const std::vector<gid_t>& groups) {
  return ::syscall(SYS_setgroups, groups.size(), groups.data()) == 0 &&
         ::syscall(SYS_setresgid, sandbox_user, sandbox_user, sandbox_user) == 0 &&
         ::syscall(SYS_setresuid, sandbox_user, sandbox_user, sandbox_user) == 0;
}

bool mount_spare_tmpfs(std::uint64_t bytes) {
  const std::string options = "mode=1777,size=" + std::to_string(bytes);
  const auto flags = static_cast<unsigned long>(MS_NOSUID) | MS_NODEV;
  return enter_private_mounts() &&
         ::mount("nexa", sandbox_spare_tmpfs, "tmpfs", flags, options.c_str()) == 0;
}

/// The number behind a key of bubblewrap's status.
std::optional<int> status_number(std::string_view status, std::string_view key) {
  const std::size_t at = status.find(key);
  if (at == std::string_view::npos) return std::nullopt;
  status.remove_prefix(at + key.size());
  status.remove_prefix(std::min(status.find_first_not_of("\": "), status.size()));
  int number = 0;
  const auto [stop, error] = std::from_chars(status.data(), status.data() + status.size(), number);
  // Without a character behind it the number may not be all there yet.
  if (error != std::errc{} || stop == status.data() + status.size()) return std::nullopt;
  return number;
}

/// Sets the limits of the process that will become the program. They are set from outside once it
/// has its own user namespace, in which its processes are counted apart from those of its user.
bool set_limits(pid_t process, const ProcessLimits& limits) {
  const std::array<std::pair<__rlimit_resource, rlim_t>, 6> all{{{RLIMIT_CPU, limits.cpu_s},
                                                                 {RLIMIT_AS, limits.address_bytes},
                                                                 {RLIMIT_FSIZE, limits.file_bytes},
                                                                 {RLIMIT_NOFILE, limits.open_files},
                                                                 {RLIMIT_NPROC, limits.processes},
                                                                 {RLIMIT_CORE, 0}}};
  return std::all_of(all.begin(), all.end(), [&](const auto& limit) {
    if (limit.second == ProcessLimits::none) return true;
    rlimit now{};
    if (::prlimit(process, limit.first, nullptr, &now) != 0) return false;
    // Where this process itself is limited, its programs are too.
    const rlim_t most = std::min(limit.second, now.rlim_max);
    const rlimit value{most, most};
    return ::prlimit(process, limit.first, &value, nullptr) == 0;
  });
}

/// The same as the user `nobody`: root may not have the right to limit others. The kernel asks for
/// the real user of this thread, which can be changed back.
bool set_limits_as_nobody(pid_t process, const ProcessLimits& limits) {
  constexpr auto same = static_cast<uid_t>(-1);
  const uid_t user = ::getuid();
  const gid_t group = ::getgid();
  const bool done = ::syscall(SYS_setresgid, sandbox_user, same, same) == 0 &&
                    ::syscall(SYS_setresuid, sandbox_user, same, same) == 0 &&
                    set_limits(process, limits);
  const bool is_back = ::syscall(SYS_setresuid, user, same, same) == 0 &&
                       ::syscall(SYS_setresgid, group, same, same) == 0;
  return done && is_back;
}

/// Waits for a child and adds what it used, with all that it has waited for.
bool wait_for(pid_t child, int& status, rusage& sum) {
  rusage used{};
  while (::wait4(child, &status, 0, &used) < 0) {
    if (errno != EINTR) return false;
  }
  const auto add = [](timeval& to, const timeval& more) {
    constexpr int million = 1'000'000;
    to.tv_usec += more.tv_usec;
    to.tv_sec += more.tv_sec + to.tv_usec / million;
    to.tv_usec %= million;
  };
  add(sum.ru_utime, used.ru_utime);
  add(sum.ru_stime, used.ru_stime);
  sum.ru_maxrss = std::max(sum.ru_maxrss, used.ru_maxrss);
  return true;
}

}  // namespace

Error sandbox_unsupported(std::string message, std::string hint) {
  return core::make_error(ErrorCode::unsupported, std::move(message), std::move(hint));
}

base::FileDescriptor memory_file(core::Bytes bytes) {
  base::FileDescriptor file = high(::memfd_create("program", MFD_CLOEXEC));
  const std::string_view text(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  if (!file.is_open() || !base::write_all(file.get(), text) ||
      ::lseek(file.get(), 0, SEEK_SET) != 0) {
    return base::FileDescriptor();
  }
  return file;
}

base::FileDescriptor sealed_program(std::string_view bytes) {
  constexpr unsigned flags = MFD_CLOEXEC | MFD_ALLOW_SEALING;
  constexpr unsigned executable = 0x10;  // MFD_EXEC of Linux 6.3
  int created = ::memfd_create("nexa-init", flags | executable);
  if (created < 0 && errno == EINVAL) created = ::memfd_create("nexa-init", flags);
  base::FileDescriptor file = high(created);
  if (!file.is_open() || !base::write_all(file.get(), bytes) ||
      ::fcntl(file.get(), F_ADD_SEALS, F_SEAL_WRITE | F_SEAL_GROW | F_SEAL_SHRINK) != 0)
    return base::FileDescriptor();
  // Linux may refuse to run a file that is open for writing.
  return high(::open(("/proc/self/fd/" + std::to_string(file.get())).c_str(), O_RDONLY));
}

bool SandboxChannel::open_pipe() {
  std::array<int, 2> ends{-1, -1};
  return ::pipe2(ends.data(), O_CLOEXEC) == 0 && keep(ends[0], ends[1]);
}

bool SandboxChannel::open_sockets() {
  std::array<int, 2> ends{-1, -1};
  return ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) == 0 &&
         keep(ends[0], ends[1]);
}

bool SandboxChannel::keep(int our_end, int their_end) {
  ours = high(our_end);
  theirs = high(their_end);
  return ours.is_open() && theirs.is_open();
}

Result<void> SandboxProcess::prepare(const SandboxLaunch& launch) {
  drop_root_ = ::geteuid() == 0;
  limits_ = launch.limits;
  nothing_ = high(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  const bool is_open = output_.open_pipe() && errors_.open_pipe() && status_.open_pipe() &&
                       block_.open_sockets() && nothing_.is_open();
  if (!is_open) return base::system_error("create pipes for", "bwrap", errno);
  // Opening /dev/stdout or /dev/stderr checks the mode of the pipe, which root owns. Only a process
  // that may inspect one of its holders can reach it.
  for (const SandboxChannel* const channel : {&output_, &errors_}) {
    if (drop_root_ && ::fchmod(channel->theirs.get(), 0666) != 0) {
      return base::system_error("create pipes for", "bwrap", errno);
    }
  }
  return {};
}

/// Behind vfork() nothing may be allocated, and nothing changed that the parent goes on to use.
void SandboxProcess::become(const SandboxLaunch& launch, const std::string& command,
                            char* const* arguments, pid_t parent) const {
  const std::array<std::pair<int, int>, 5> descriptors{{{nothing_.get(), STDIN_FILENO},
                                                        {output_.theirs.get(), STDOUT_FILENO},
                                                        {errors_.theirs.get(), STDERR_FILENO},
                                                        {status_.theirs.get(), sandbox_status_fd},
                                                        {block_.theirs.get(), sandbox_block_fd}}};
  for (const auto& [from, to] : descriptors) {
    if (::dup2(from, to) < 0) ::_exit(exit_not_prepared);
  }
  int next = sandbox_first_free_fd;
  for (const int from : launch.passed) {
    if (::dup2(from, next++) < 0) ::_exit(exit_not_prepared);
  }
  ::syscall(SYS_close_range, static_cast<unsigned>(next), ~0U, 0U);
  if (launch.spare_tmpfs_bytes != 0 && !mount_spare_tmpfs(launch.spare_tmpfs_bytes)) {
    ::_exit(exit_not_prepared);
  }
  if (drop_root_ && !become_nobody(launch.groups)) ::_exit(exit_not_prepared);
  // Bubblewrap asks for the same, but it has first to get there.
  if (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || ::getppid() != parent) ::_exit(exit_not_prepared);
  for (const std::string& path : launch.readable) {
    if (::access(path.c_str(), R_OK) != 0) ::_exit(exit_unreadable_input);
  }
  sigset_t no_signals;
  ::sigemptyset(&no_signals);
  ::sigprocmask(SIG_SETMASK, &no_signals, nullptr);
  std::array<char*, 1> no_environment{nullptr};
  ::execve(command.c_str(), arguments, no_environment.data());
  ::_exit(exit_not_prepared);
}

Result<SandboxProcess> SandboxProcess::start(const SandboxLaunch& launch) {
  const std::string command = base::find_in_path("bwrap", base::PathFolders::absolute);
  if (command.empty()) {
    return sandbox_unsupported(
        "bubblewrap (bwrap) was not found",
        "install the Debian package 'bubblewrap'; untrusted programs are never run without it");
  }
  std::vector<std::string> words{"bwrap"};
  words.insert(words.end(), launch.arguments.begin(), launch.arguments.end());
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  SandboxProcess sandbox;
  if (auto done = sandbox.prepare(launch); !done) return done.error();
  const volatile pid_t parent = ::getpid();  // in memory, which vfork cannot clobber
  // A copy of the memory's page tables, as fork() makes one, takes longer than all of this.
  // NOLINTNEXTLINE(clang-analyzer-security.insecureAPI.vfork,bugprone-unsafe-functions)
  const pid_t process = launch.spare_tmpfs_bytes == 0 ? ::vfork() : ::fork();
  if (process == 0) sandbox.become(launch, command, pointers.data(), parent);
  if (process < 0) return base::system_error("start", command, errno);
  sandbox.process_ = process;
  for (SandboxChannel* const channel :
       {&sandbox.output_, &sandbox.errors_, &sandbox.status_, &sandbox.block_}) {
    channel->theirs.reset(-1);
  }
  return sandbox;
}

bool SandboxProcess::read_status() {
  std::array<char, 1024> buffer{};
  const ssize_t count = ::read(status(), buffer.data(), buffer.size());
  if (count < 0) return errno == EINTR || errno == EAGAIN;
  // Bubblewrap says a few hundred bytes. A sandbox cannot write here.
  constexpr std::size_t most = 64 << 10;
  if (said_.size() < most) said_.append(buffer.data(), static_cast<std::size_t>(count));
  if (count > 0) start_if_ready();
  return count > 0;
}

void SandboxProcess::start_if_ready() {
  if (is_started_) return;
  const auto child = status_number(said_, "child-pid");
  if (!child) return;
  is_started_ = true;
  first_ = *child;
  // A handle never means another process that got its number later.
  first_handle_.reset(static_cast<int>(::syscall(SYS_pidfd_open, first_, 0U)));
  limits_are_set_ =
      first_handle_.is_open() &&
      (set_limits(first_, limits_) || (drop_root_ && set_limits_as_nobody(first_, limits_)));
  // Bubblewrap goes on at the first byte. It would at the end of the connection too, so without
  // limits it must be dead before that.
  if (is_killed_ || !limits_are_set_) {
    kill(true);
  } else {
    ::send(block_.ours.get(), "x", 1, MSG_NOSIGNAL);
  }
}

void SandboxProcess::kill(bool with_monitor) {
  // Bubblewrap's first process may be there already, wait for it, and not yet die with it. Until it
  // has said who that is, which it does at once, it must live; whoever asks twice has waited.
  const bool is_first_time = !std::exchange(is_killed_, true);
  if (!is_started_ && is_first_time) return;
  if (first_handle_.is_open()) {
    ::syscall(SYS_pidfd_send_signal, first_handle_.get(), SIGKILL, nullptr, 0U);
  }
  if (with_monitor || !first_handle_.is_open()) ::kill(process_, SIGKILL);
}

rusage SandboxProcess::wait() {
  if (is_killed_ && !is_started_) kill(true);
  rusage used{};
  wait_for(process_, wait_status_, used);
  // Bubblewrap may have gone before the processes of the sandbox; then they are left to this
  // process if it adopts descendants.
  int ignored = 0;
  if (first_ > 0) wait_for(first_, ignored, used);
  return used;
}

std::optional<int> SandboxProcess::exit_code() const {
  return status_number(said_, "exit-code");
}

Error SandboxProcess::not_started(const std::string& said, const std::string& what,
                                  const std::string& hint) const {
  if (is_started_ && !limits_are_set_ && !is_killed_) {
    return sandbox_unsupported("cannot set the resource limits of the sandbox",
                               "the kernel must allow a user to set limits on their own processes");
  }
  if (WIFEXITED(wait_status_) && WEXITSTATUS(wait_status_) == exit_unreadable_input) {
    return sandbox_unsupported(
        drop_root_ ? "the user 'nobody' cannot read " + what : "cannot read " + what, hint);
  }
  std::string line = said.substr(0, said.find('\n'));
  if (line.empty()) line = "bubblewrap exited without an error message";
  return sandbox_unsupported("cannot set up the sandbox: " + line,
                             sandbox_hint(sandbox_support(), line));
}

}  // namespace nexa::isolation
