#include "daemon/api/relay.hpp"

#include <fcntl.h>
#include <grp.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <utility>

#include "daemon/api/server.hpp"
#include "protocol/remote_lines.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

constexpr gid_t group_of_nobody = 65'534;
/// A user may stop his command for a while; one who does not go on keeps only himself waiting.
constexpr core::Duration patience_with_users = core::seconds(600);

/// Sends a connection as what belongs to a line, so that a process can be given two sockets.
Result<void> hand_over(const base::FileDescriptor& to, base::FileDescriptor connection) {
  protocol::LineChannel channel(base::FileDescriptor(::fcntl(to.get(), F_DUPFD_CLOEXEC, 0)));
  auto sent = channel.send("{}\n", std::move(connection));
  return sent ? channel.flush() : sent;
}

}  // namespace

bool become(uid_t user) {
  if (::geteuid() != 0 || user == 0) return true;
  return ::setgroups(0, nullptr) == 0 &&
         ::setresgid(group_of_nobody, group_of_nobody, group_of_nobody) == 0 &&
         ::setresuid(user, user, user) == 0;
}

Relays::~Relays() {
  for (const auto& [number, relay] : processes_) poller_.remove(relay.process.handle());
}

void Relays::start(base::FileDescriptor connection, std::uint32_t user) {
  if (const auto started = try_start(std::move(connection), user); !started) {
    spdlog::warn("cannot serve remote user {}: {}", user, started.error().message);
  }
}

Result<void> Relays::try_start(base::FileDescriptor connection, std::uint32_t user) {
  // A relay outlives its connection to nexad for as long as its user does not read what came.
  const auto of_user = std::count_if(processes_.begin(), processes_.end(),
                                     [user](const auto& each) { return each.second.user == user; });
  if (user != 0 && static_cast<std::size_t>(of_user) >= most_of_user_) return {};
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return base::system_error("create", "a socket", errno);
  }
  base::FileDescriptor ours(ends[0]);
  const base::FileDescriptor theirs(ends[1]);
  if (auto done = hand_over(ours, std::move(connection)); !done) return done;
  if (::fcntl(ours.get(), F_SETFL, O_NONBLOCK) != 0) {
    return base::system_error("set up", "a socket", errno);
  }
  // One too many sees its connection end, as at the socket of nexad.
  if (!server_.serve_at(std::move(ours), user)) return {};
  auto process = base::Subprocess::start({program_, std::string(relay_mode), std::to_string(user)},
                                         theirs.get());
  if (!process) return process.error();
  const pid_t number = process->number();
  const int handle = process->handle();
  processes_.emplace(number, Relay{std::move(*process), user});
  return poller_.add(handle, [this, number, handle](const base::Poller::Happened&) {
    poller_.remove(handle);
    const auto ended = processes_.find(number);
    static_cast<void>(ended->second.process.reap());
    processes_.erase(ended);
  });
}

int run_relay(const std::string& user) {
  uid_t number = 0;
  const char* const end = user.data() + user.size();
  const auto read = std::from_chars(user.data(), end, number);
  if (read.ec != std::errc{} || read.ptr != end || !become(number)) {
    std::fprintf(stderr,
                 "nexad: cannot switch to UID '%s' to serve a remote user: root needs the "
                 "capabilities CAP_SETUID and CAP_SETGID\n",
                 user.c_str());
    return 1;
  }
  protocol::LineChannel nexad{base::FileDescriptor(base::Subprocess::passed_as),
                              protocol::client_channel_limits};
  auto first = nexad.feed() ? nexad.next() : std::nullopt;
  if (!first || !first->descriptor.is_open()) return 1;
  protocol::NodeStream remote(std::move(first->descriptor), patience_with_users);
  // However it ends, the user sees it.
  static_cast<void>(
      protocol::relay_lines(remote, nexad, protocol::RelayPlace::with_nexad).has_value());
  return 0;
}

}  // namespace nexa::daemon
