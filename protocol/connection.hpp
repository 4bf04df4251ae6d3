#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"
#include "protocol/protocol.hpp"

namespace nexa::protocol {

/// A line without its line break, and the file that came with it.
struct Line {
  std::string text;
  base::FileDescriptor descriptor;  ///< not open: none came, or one that may not be looked at
};

struct ChannelLimits {
  std::size_t line_bytes = most_line_bytes;         ///< of a line, its line break included
  std::size_t queue_bytes = std::size_t{16} << 20;  ///< that wait for the reader
  std::size_t queue_lines = 4096;                   ///< … and lines, some with descriptors
  std::size_t sent_line_bytes = 0;  ///< in place of `line_bytes` for sending, unless zero
};

/// nexad's end of a client's connection. `job.wait` may send a line for each task of an array at
/// once.
inline constexpr ChannelLimits server_channel_limits{.queue_bytes = 2 * most_reply_bytes,
                                                     .queue_lines = std::size_t{1} << 18,
                                                     .sent_line_bytes = most_reply_bytes};
inline constexpr ChannelLimits client_channel_limits{.line_bytes = most_reply_bytes,
                                                     .sent_line_bytes = most_line_bytes};

/// Lines over a Unix stream socket, each with at most one file descriptor (SCM_RIGHTS).
///
/// A descriptor travels with the first byte of its line, in a message that holds no byte of the
/// next one. The kernel ends what it hands out at once where such a message ends, so the descriptor
/// belongs to the line that the last byte received is part of.
///
/// A file in a FUSE mount that its user shares with nobody is not taken: the program behind it need
/// never answer, and nothing ends a process that waits for it, not even at closing the file.
///
/// Nothing blocks where the socket does not. After an error the channel is of no more use: the
/// other side cannot be trusted to keep lines apart, or is gone.
class LineChannel {
 public:
  explicit LineChannel(base::FileDescriptor socket, const ChannelLimits& limits = {});

  [[nodiscard]] int descriptor() const { return socket_.get(); }

  /// Takes what has arrived, at most a mebibyte; `next` gives the lines and is
  /// to be called until it has none before the next `feed`. False: the other side has ended its
  /// part, and a line without a line break at the end is lost.
  ///
  /// Errors: `limit_exceeded` for a line too long; `corrupt` for more than one descriptor with a
  /// line; `io`.
  core::Result<bool> feed();
  std::optional<Line> next();
  /// True while `next` has one.
  [[nodiscard]] bool has_next() const { return !lines_.empty(); }

  /// Puts a line (with its line break) into the queue, and a descriptor with it. Errors:
  /// `limit_exceeded` where the line is too long, or where the reader does not read and the queue
  /// is full: whoever does not read is dropped.
  core::Result<void> send(std::string line, base::FileDescriptor descriptor = {});
  /// Sends what the socket takes. Errors: `io`.
  core::Result<void> flush();
  /// True while something waits in the queue.
  [[nodiscard]] bool wants_to_write() const { return !queue_.empty(); }
  /// How many descriptors wait in the queue.
  [[nodiscard]] std::size_t queued_descriptors() const { return queued_descriptors_; }

 private:
  struct Outgoing {
    std::string line;
    std::size_t sent = 0;
    base::FileDescriptor descriptor;
  };
  struct Received {
    std::size_t bytes = 0;
    bool would_block = false;
  };
  core::Result<Received> receive(int flags);
  core::Result<void> take(std::string_view bytes, base::FileDescriptor descriptor);

  base::FileDescriptor socket_;
  ChannelLimits limits_;
  std::string chunk_;  ///< what one call of the kernel gives
  Line unfinished_;
  std::deque<Line> lines_;
  std::deque<Outgoing> queue_;
  std::size_t queued_bytes_ = 0;
  std::size_t queued_descriptors_ = 0;
};

/// Who is at the other end of a connected socket, as the kernel says.
struct PeerCredentials {
  std::uint32_t user = 0;
  std::uint32_t group = 0;
  std::int32_t process = 0;
};
core::Result<PeerCredentials> peer_of(int socket);

/// A socket that listens at a path, close-on-exec and not blocking, of the given mode. What is at
/// that path is replaced if it is a socket at which nobody listens. Errors: `conflict` where
/// somebody does, or where something else is there; `not_found`, `io`.
core::Result<base::FileDescriptor> listen_at(const std::string& path, unsigned mode);

/// A socket that is connected to who listens at a path, close-on-exec, blocking. Errors:
/// `unreachable` where nobody listens, or nothing is there, or it may not be opened.
core::Result<base::FileDescriptor> connect_to(const std::string& path);

}  // namespace nexa::protocol
