#include "isolation/native/monitor/monitor.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <vector>

#include "base/os/descriptor_message.hpp"
#include "isolation/native/acting_as.hpp"
#include "isolation/native/monitor/call_restarts.hpp"
#include "isolation/native/monitor/call_rules.hpp"
#include "isolation/native/monitor/directory_order.hpp"
#include "isolation/native/monitor/large_inputs.hpp"
#include "isolation/native/monitor/view_limits.hpp"
#include "isolation/native/monitor/view_mounts.hpp"

namespace nexa::isolation::native {
namespace {

/// The real UID stays root's, so the user can neither signal nor trace the monitor.
void set_effective_user(uid_t user) {
  if (::syscall(SYS_setresuid, 0, user, 0) != 0) ::_exit(1);
  ::prctl(PR_SET_DUMPABLE, 0);
}

/// False if the caller waits no longer.
bool send_reply(int listener, std::uint64_t id, const CallReply& reply, int open_flags) {
  if (reply.kind == CallReply::Kind::hold) return true;
  seccomp_notif_resp response{.id = id, .val = reply.value, .error = -reply.error, .flags = 0};
  if (reply.kind == CallReply::Kind::proceed) response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
  if (reply.file.is_open()) {
    seccomp_notif_addfd file{.id = id,
                             .flags = 0,
                             .srcfd = static_cast<std::uint32_t>(reply.file.get()),
                             .newfd = 0,
                             .newfd_flags = static_cast<std::uint32_t>(open_flags & O_CLOEXEC)};
    response.val = ::ioctl(listener, SECCOMP_IOCTL_NOTIF_ADDFD, &file);
    if (response.val < 0) response.error = -errno;
  }
  return ::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response) == 0;
}

/// A replica is stopped within a few seconds of a `Refusal`.
constexpr std::chrono::seconds longest_hold(15);

/// Answers the calls of one script or task. Between its steps it has the user's effective UID.
class CallServer {
 public:
  CallServer(int listener, const View& view, const ViewHandles& handles, bool has_landlock)
      : listener_(listener),
        view_(view),
        root_mount_(mount_id_of(handles.root)),
        mounts_(view, handles),
        limits_(view, handles.root.get(), has_landlock),
        rules_(view),
        order_(view) {}

  void serve() {
    // SECCOMP_IOCTL_NOTIF_SET_FLAGS of Linux 6.6: switch to the monitor on the caller's CPU.
    ::ioctl(listener_, SECCOMP_IOW(4, std::uint64_t), 1UL);
    sigset_t stops;
    ::sigemptyset(&stops);
    ::sigaddset(&stops, SIGCHLD);
    std::signal(SIGCHLD, SIG_DFL);
    const base::FileDescriptor stopped(::signalfd(-1, &stops, SFD_NONBLOCK));
    std::array<pollfd, 4> events{{{listener_, POLLIN, 0},
                                  {mounts_.view_changes(), POLLPRI, 0},
                                  {mounts_.node_changes(), POLLPRI, 0},
                                  {stopped.get(), POLLIN, 0}}};
    const auto& [calls, view_mounts, node_mounts, traced] = events;
    while ((calls.revents & (POLLHUP | POLLNVAL)) == 0) {
      kill_overdue_callers();
      if (::poll(events.data(), events.size(), held_.empty() ? -1 : 1000) <= 0) continue;
      if (view_mounts.revents != 0) mounts_.check_copies();
      if (node_mounts.revents != 0) mounts_.add_new_mounts();
      if ((calls.revents & POLLIN) != 0) answer_call();
      signalfd_siginfo signal{};
      if (traced.revents == 0 || ::read(traced.fd, &signal, sizeof signal) <= 0) continue;
      set_effective_user(0);
      continue_traced_threads();
      set_effective_user(user_);
    }
  }

 private:
  void answer_call() {
    seccomp_notif notification{};
    if (::ioctl(listener_, SECCOMP_IOCTL_NOTIF_RECV, &notification) != 0) return;
    set_effective_user(0);
    auto call = PendingCall::read(notification);
    // If the caller was killed, its PID may have belonged to another process by then.
    const bool is_valid = ::ioctl(listener_, SECCOMP_IOCTL_NOTIF_ID_VALID, &notification.id) == 0;
    if (is_valid && call && call->shape->kind == CallKind::set_handler) {
      trace_if_interruptible(*call);
      call.reset();
    }
    set_effective_user(user_);
    if (!is_valid) return;
    const CallReply reply = is_overdue() ? CallReply{CallReply::Kind::hold}
                            : call       ? decide(*call)
                                         : CallReply();
    if (reply.kind == CallReply::Kind::hold) {
      held_.push_back(notification);
      deadline_ = std::min(deadline_, std::chrono::steady_clock::now() + longest_hold);
    }
    const bool is_received = send_reply(listener_, notification.id, reply, call ? call->flags : 0);
    if (!is_received && call && reply.value != 0) order_.take_back(*call);
  }

  [[nodiscard]] bool is_overdue() const { return std::chrono::steady_clock::now() > deadline_; }

  /// Slurm's signal can miss a task that is just starting. If that then waits here for a minute,
  /// Slurm drains the node.
  void kill_overdue_callers() {
    if (held_.empty() || !is_overdue()) return;
    for (seccomp_notif& call : std::exchange(held_, {})) {
      if (::ioctl(listener_, SECCOMP_IOCTL_NOTIF_ID_VALID, &call.id) == 0)
        ::kill(static_cast<pid_t>(call.pid), SIGKILL);
    }
  }

  CallReply decide(PendingCall& call) {
    if (mount_id_of(call.root) != root_mount_) call.container_of = &view_;
    if (call.shape->kind == CallKind::list_directory) {
      rules_.note_listing(call);
      return order_.answer(call);
    }
    mounts_.prepare(call);
    const auto refusal = limits_.refusal_of(call);
    return refusal ? rules_.refuse(*refusal) : rules_.decide(call);
  }

  int listener_;
  const View& view_;
  uid_t user_ = ::geteuid();
  std::string root_mount_;
  ViewMounts mounts_;
  ViewLimits limits_;
  CallRules rules_;
  DirectoryOrder order_;
  std::vector<seccomp_notif> held_;
  std::chrono::steady_clock::time_point deadline_ = std::chrono::steady_clock::time_point::max();
};

bool has_large_inputs(const View& view, const JobUser& user) {
  const ActingAs acting(user);
  return acting.is_user() && LargeInputs(view).has_any();
}

constexpr char with_landlock = 'R';
constexpr char without_landlock = 'L';

[[noreturn]] void run_monitor(int socket, const View& view, const JobUser& user) {
  sigset_t all;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, nullptr);
  ::prctl(PR_SET_NAME, "nexa-monitor");
  ::umask(S_IRWXG | S_IRWXO);
  // Slurm waits until all copies of a task's pipes are closed.
  const bool is_ready = ::setsid() >= 0 && ::dup2(socket, 0) == 0 &&
                        ::syscall(SYS_close_range, 1U, ~0U, 0U) == 0 && ::chdir("/") == 0 &&
                        take_groups(user.groups) && ::setresgid(user.gid, user.gid, user.gid) == 0;
  try {
    auto received = is_ready ? base::receive_descriptors(0) : base::DescriptorMessage();
    std::vector<base::FileDescriptor>& files = received.files;
    if (files.size() != 4) ::_exit(1);
    const ViewHandles handles{std::move(files[1]), std::move(files[2]), std::move(files[3])};
    set_effective_user(user.uid);
    CallServer server(files[0].get(), view, handles, received.tag == with_landlock);
    if (base::write_all(0, "1")) server.serve();
  } catch (...) {  // it must not reach the code of the process that forked this one
    ::_exit(1);
  }
  ::_exit(0);
}

}  // namespace

core::Result<Monitor> Monitor::start(const View& view, const JobUser& user) {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return base::system_error("start", "the replica's monitor", errno);
  }
  base::FileDescriptor own(ends[0]);
  const base::FileDescriptor other(ends[1]);
  // Two forks, or a program that waits for all of its children would wait for the monitor.
  const pid_t child = ::fork();
  if (child < 0) return base::system_error("start", "the replica's monitor", errno);
  if (child == 0) {
    if (::fork() == 0) run_monitor(other.get(), view, user);
    ::_exit(0);
  }
  while (::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
  }
  const bool needs_lookups = Stage("", view.stage).is_of_array_task() ||
                             !automount_points("self").empty() || has_large_inputs(view, user);
  return Monitor(std::move(own), view.is_check() ? Reported::effects
                                 : needs_lookups ? Reported::lookups
                                                 : Reported::changes);
}

core::Result<void> Monitor::attach(bool has_landlock) {
  const auto open = [](const char* path) {
    return base::FileDescriptor(::open(path, O_RDONLY | O_CLOEXEC));
  };
  const ViewHandles handles{open("/"), open("/proc/thread-self/ns/mnt"),
                            open("/proc/thread-self/mountinfo")};
  const auto listener = install_call_filter(reported_);
  if (!listener) return listener.error();
  char ready = 0;
  const std::array files{listener->get(), handles.root.get(), handles.space.get(),
                         handles.table.get()};
  if (base::send_descriptors(socket_.get(), has_landlock ? with_landlock : without_landlock,
                             files) &&
      ::read(socket_.get(), &ready, 1) == 1) {
    return {};
  }
  return base::system_error("start", "the replica's monitor", EPIPE);
}

}  // namespace nexa::isolation::native
