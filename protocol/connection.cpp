#include "protocol/connection.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <system_error>
#include <utility>

namespace nexa::protocol {
namespace {

using core::Error;
using core::ErrorCode;
using core::make_error;
using core::Result;

constexpr std::size_t chunk_bytes = std::size_t{64} << 10;
constexpr std::size_t most_chunks_at_once = 16;
/// More than a well-behaved sender uses, so that what a bad one sends is seen and closed.
constexpr std::size_t most_descriptors_at_once = 16;

Error connection_error(const char* action, int error_number) {
  return make_error(ErrorCode::io,
                    std::string("cannot ") + action +
                        " the connection: " + std::generic_category().message(error_number),
                    "the peer has probably exited");
}

Error too_many_descriptors() {
  return make_error(ErrorCode::corrupt, "received more than one file descriptor with a line",
                    "send at most one descriptor, with the first byte of its line");
}

/// Whether a file can be looked at. The kernel answers from what it knows, and asks nobody.
bool may_look_at(int descriptor) {
  struct statx found {};
  return ::statx(descriptor, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_TYPE, &found) == 0;
}

/// Closes a descriptor in a process of its own, which shares this one's table of descriptors: it is
/// gone at once from both, and only the other one waits for the file system.
void close_elsewhere(int descriptor) {
  // As `fork`, but for the table. The first child ends at once, so that the second needs no wait.
  const auto fork_with_table = [] {
    return ::syscall(SYS_clone, CLONE_FILES, nullptr, nullptr, nullptr, nullptr);
  };
  const long child = fork_with_table();
  if (child == 0) {
    if (fork_with_table() == 0) ::syscall(SYS_close, descriptor);
    ::_exit(0);
  }
  // Where there can be no process the descriptor stays open, which is better than to hang.
  if (child < 0) return;
  while (::waitpid(static_cast<pid_t>(child), nullptr, static_cast<int>(__WCLONE)) < 0 &&
         errno == EINTR) {
  }
}

/// The first descriptor of a message; the others are closed and counted.
struct TakenDescriptors {
  base::FileDescriptor first;
  std::size_t count = 0;
};

TakenDescriptors take_descriptors(msghdr& message) {
  TakenDescriptors taken;
  for (cmsghdr* header = CMSG_FIRSTHDR(&message); header != nullptr;
       header = CMSG_NXTHDR(&message, header)) {
    if (header->cmsg_level != SOL_SOCKET || header->cmsg_type != SCM_RIGHTS) continue;
    const std::size_t count = (header->cmsg_len - CMSG_LEN(0)) / sizeof(int);
    for (std::size_t i = 0; i < count; ++i) {
      int fd = -1;
      std::memcpy(&fd, CMSG_DATA(header) + i * sizeof(int), sizeof(int));
      ++taken.count;
      if (!may_look_at(fd)) {
        close_elsewhere(fd);
        continue;
      }
      base::FileDescriptor owned(fd);
      if (taken.count == 1) taken.first = std::move(owned);
    }
  }
  return taken;
}

}  // namespace

LineChannel::LineChannel(base::FileDescriptor socket, const ChannelLimits& limits)
    : socket_(std::move(socket)), limits_(limits), chunk_(chunk_bytes, '\0') {}

Result<LineChannel::Received> LineChannel::receive(int flags) {
  alignas(cmsghdr) std::array<char, CMSG_SPACE(most_descriptors_at_once * sizeof(int))> control{};
  iovec part{.iov_base = chunk_.data(), .iov_len = chunk_.size()};
  msghdr message{};
  message.msg_iov = &part;
  message.msg_iovlen = 1;
  message.msg_control = control.data();
  message.msg_controllen = control.size();
  ssize_t count = -1;
  do {
    count = ::recvmsg(socket_.get(), &message, flags | MSG_CMSG_CLOEXEC);
  } while (count < 0 && errno == EINTR);
  if (count < 0) {
    if (errno == EAGAIN || errno == EWOULDBLOCK) return Received{.bytes = 0, .would_block = true};
    return connection_error("read", errno);
  }
  TakenDescriptors taken = take_descriptors(message);
  if (taken.count > 1 || (message.msg_flags & MSG_CTRUNC) != 0) {
    return too_many_descriptors();
  }
  const auto bytes = static_cast<std::size_t>(count);
  if (bytes > 0) {
    auto done = take(std::string_view(chunk_).substr(0, bytes), std::move(taken.first));
    if (!done) return done.error();
  }
  return Received{.bytes = bytes, .would_block = false};
}

Result<void> LineChannel::take(std::string_view bytes, base::FileDescriptor descriptor) {
  while (!bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    const std::size_t length = end == std::string_view::npos ? bytes.size() : end + 1;
    if (unfinished_.text.size() + length > limits_.line_bytes) {
      return make_error(ErrorCode::limit_exceeded,
                        "a line is longer than " + std::to_string(limits_.line_bytes) + " bytes",
                        "send larger data as a file");
    }
    unfinished_.text.append(bytes.substr(0, length));
    bytes.remove_prefix(length);
    if (end == std::string_view::npos) break;
    unfinished_.text.pop_back();
    lines_.push_back(std::exchange(unfinished_, Line{}));
  }
  if (!descriptor.is_open()) return {};
  Line& last = unfinished_.text.empty() ? lines_.back() : unfinished_;
  if (last.descriptor.is_open()) return too_many_descriptors();
  last.descriptor = std::move(descriptor);
  return {};
}

Result<bool> LineChannel::feed() {
  for (std::size_t i = 0; i < most_chunks_at_once; ++i) {
    // Only what is there already: a blocking socket may wait once, for its first bytes.
    const auto received = receive(i == 0 ? 0 : MSG_DONTWAIT);
    if (!received) return received.error();
    if (received->would_block) return true;
    if (received->bytes == 0) return false;
    // Less than there was room for: there is hardly more. A descriptor ends what comes at once, so
    // that there is never more than one.
    if (received->bytes < chunk_.size()) return true;
  }
  return true;
}

std::optional<Line> LineChannel::next() {
  if (lines_.empty()) return std::nullopt;
  Line line = std::move(lines_.front());
  lines_.pop_front();
  return line;
}

Result<void> LineChannel::send(std::string line, base::FileDescriptor descriptor) {
  const std::size_t most_bytes =
      limits_.sent_line_bytes == 0 ? limits_.line_bytes : limits_.sent_line_bytes;
  if (line.size() > most_bytes) {
    return make_error(
        ErrorCode::limit_exceeded,
        "a response of " + std::to_string(line.size()) + " bytes is too large",
        "request less data; a line has at most " + std::to_string(most_bytes) + " bytes");
  }
  if (queue_.size() >= limits_.queue_lines || queued_bytes_ + line.size() > limits_.queue_bytes) {
    return make_error(
        ErrorCode::limit_exceeded,
        std::to_string(queue_.size()) + " lines are queued for a peer that is not reading",
        "read the pending responses");
  }
  queued_bytes_ += line.size();
  if (descriptor.is_open()) ++queued_descriptors_;
  queue_.push_back({.line = std::move(line), .sent = 0, .descriptor = std::move(descriptor)});
  return {};
}

Result<void> LineChannel::flush() {
  while (!queue_.empty()) {
    Outgoing& first = queue_.front();
    iovec part{.iov_base = first.line.data() + first.sent,
               .iov_len = first.line.size() - first.sent};
    msghdr message{};
    message.msg_iov = &part;
    message.msg_iovlen = 1;
    alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control{};
    if (first.descriptor.is_open()) {
      message.msg_control = control.data();
      message.msg_controllen = control.size();
      cmsghdr* const header = CMSG_FIRSTHDR(&message);
      header->cmsg_level = SOL_SOCKET;
      header->cmsg_type = SCM_RIGHTS;
      header->cmsg_len = CMSG_LEN(sizeof(int));
      const int fd = first.descriptor.get();
      std::memcpy(CMSG_DATA(header), &fd, sizeof(int));
    }
    const ssize_t count = ::sendmsg(socket_.get(), &message, MSG_NOSIGNAL);
    if (count < 0 && errno == EINTR) continue;
    if (count < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) return {};
    if (count < 0) return connection_error("write to", errno);
    if (first.descriptor.is_open()) --queued_descriptors_;
    first.descriptor.reset(-1);
    first.sent += static_cast<std::size_t>(count);
    queued_bytes_ -= static_cast<std::size_t>(count);
    if (first.sent == first.line.size()) queue_.pop_front();
  }
  return {};
}

}  // namespace nexa::protocol
