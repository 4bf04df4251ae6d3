#include "protocol/remote_lines.hpp"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "protocol/node_files.hpp"
#include "protocol/protocol.hpp"

namespace nexa::protocol {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;

constexpr std::string_view file_line_begin = R"({"bytes":)";

/// Whoever waits for a job hears nothing for days. That the other machine is gone shows only where
/// it is asked.
void notice_a_dead_peer(int socket) {
  const auto set = [socket](int level, int option, int value) {
    ::setsockopt(socket, level, option, &value, sizeof value);
  };
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, 60);
  set(IPPROTO_TCP, TCP_KEEPINTVL, 20);
  set(IPPROTO_TCP, TCP_KEEPCNT, 3);
}

std::string folder_of_files_on_their_way() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing in these programs changes the environment.
  const char* const named = std::getenv("TMPDIR");
  return named == nullptr || *named == '\0' ? "/var/tmp" : named;
}

/// A file that has come from another machine. What cannot be kept is read all the same.
class ReceivedFile {
 public:
  explicit ReceivedFile(std::uint64_t bytes)
      : left_(bytes), folder_(folder_of_files_on_their_way()) {
    std::string path = folder_ + "/nexa-XXXXXX";
    file_.reset(::mkostemp(path.data(), O_CLOEXEC));
    if (!file_.is_open()) {
      fault_ = base::system_error("create a file in", folder_, errno);
      return;
    }
    ::unlink(path.c_str());
  }

  Result<void> receive(NodeStream& remote) {
    auto received = remote.read_bytes(left_, [this](std::string_view piece) {
      if (!fault_) keep(piece);
      left_ -= piece.size();
      return Result<void>();
    });
    // Whoever gets the descriptor reads from where it is.
    if (file_.is_open()) ::lseek(file_.get(), 0, SEEK_SET);
    return received;
  }

  [[nodiscard]] const std::optional<core::Error>& fault() const { return fault_; }
  base::FileDescriptor take() { return std::move(file_); }

 private:
  void keep(std::string_view piece) {
    if (!has_room(file_.get(), left_, false)) {
      fault_ = make_error(ErrorCode::limit_exceeded,
                          "not enough space in '" + folder_ + "' to transfer a file of " +
                              std::to_string(left_ >> 20U) + " MiB between machines",
                          "free space there, or set $TMPDIR to a directory with more space");
    }
    if (!fault_ && !base::write_all(file_.get(), piece)) {
      fault_ = base::system_error("write to", folder_, errno);
    }
    if (fault_) file_.reset(-1);
  }

  std::uint64_t left_;
  std::string folder_;
  base::FileDescriptor file_;
  std::optional<core::Error> fault_;
};

class LineRelay {
 public:
  LineRelay(NodeStream& remote, LineChannel& local, RelayPlace place)
      : remote_(remote), local_(local), place_(place) {}

  Result<void> run() {
    // Where nothing blocks, this side still hears a nexad that does not read before it is heard.
    if (::fcntl(local_.descriptor(), F_SETFL, O_NONBLOCK) != 0) {
      return base::system_error("set up", "a socket", errno);
    }
    while (true) {
      const bool is_full = local_.wants_to_write();
      std::array<pollfd, 2> ends{{remote_events(is_full), {local_.descriptor(), POLLIN, 0}}};
      if (is_full) ends[1].events |= POLLOUT;
      const int timeout = remote_.has_more() && !is_full ? 0 : -1;
      if (::poll(ends.data(), ends.size(), timeout) < 0) {
        if (errno == EINTR) continue;
        return base::system_error("wait for", "a connection", errno);
      }
      if (ends[1].revents != 0) {
        const auto open = local_.feed();
        while (auto line = local_.next()) {
          if (auto sent = send(std::move(*line)); !sent) return sent;
        }
        if (!open) return open.error();
        if (!*open) return {};
      }
      if (is_full) {
        if (ends[0].revents != 0) return {};
        if (auto sent = local_.flush(); !sent) return sent;
      } else if (remote_.has_more() || ends[0].revents != 0) {
        if (remote_.is_at_end()) return {};
        if (auto received = receive(); !received) return received;
      }
    }
  }

 private:
  /// While the local side takes no more, nothing is read for it. nexad may take its time, and a
  /// user who has gone meanwhile is to be noticed; what nexad has said last a user gets all the
  /// same.
  [[nodiscard]] pollfd remote_events(bool is_full) const {
    if (!is_full) return {remote_.descriptor(), POLLIN, 0};
    return {place_ == RelayPlace::with_nexad ? remote_.descriptor() : -1, POLLRDHUP, 0};
  }

  /// Sends a line, and the bytes of its file.
  Result<void> send(Line line) {
    line.text += '\n';
    struct stat status {};
    const bool has_file = line.descriptor.is_open() &&
                          ::fstat(line.descriptor.get(), &status) == 0 && S_ISREG(status.st_mode);
    // What is no file stays here; nexad says that none came.
    if (has_file) {
      const std::string size = std::to_string(status.st_size);
      if (auto sent = remote_.write(std::string(file_line_begin) + size + "}\n"); !sent) {
        return sent;
      }
    }
    auto sent = remote_.write(line.text);
    if (sent && has_file) {
      sent = send_part(remote_, line.descriptor, "a file to send", 0, status.st_size);
    }
    return sent ? remote_.flush() : sent;
  }

  Result<void> receive() {
    auto line =
        remote_.read_line(place_ == RelayPlace::with_user ? most_reply_bytes : most_line_bytes);
    if (!line) return line.error();
    if (!line->starts_with(file_line_begin)) return pass_on(std::move(*line), {});
    std::uint64_t bytes = 0;
    const char* const end = line->data() + line->size();
    const auto read = std::from_chars(line->data() + file_line_begin.size(), end, bytes);
    if (read.ec != std::errc{} || std::string_view(read.ptr, end) != "}") {
      return make_error(ErrorCode::corrupt,
                        "'" + line->substr(0, 40) + "' is not a valid file header");
    }
    line = remote_.read_line(most_line_bytes);
    if (!line) return line.error();
    ReceivedFile file(bytes);
    if (auto received = file.receive(remote_); !received) return received;
    if (file.fault()) return tell_client(*line, *file.fault());
    return pass_on(std::move(*line), file.take());
  }

  Result<void> pass_on(std::string line, base::FileDescriptor file) {
    line += '\n';
    if (auto queued = local_.send(std::move(line), std::move(file)); !queued) return queued;
    return local_.flush();
  }

  /// What a client hears instead of an answer: to a request that did not get as far as nexad, or
  /// whose answer did not get back.
  Result<void> tell_client(const std::string& line, const core::Error& fault) {
    const CallError error{.error = fault, .pointer = {}};
    if (place_ == RelayPlace::with_nexad) {
      const auto request = parse_request(line);
      if (!request) return request.error();
      auto sent = remote_.write(error_line(request->id, error));
      return sent ? remote_.flush() : sent;
    }
    const auto reply = parse_reply(line);
    if (!reply) return reply.error();
    std::string text = error_line(reply->id, error);
    text.pop_back();
    return pass_on(std::move(text), {});
  }

  NodeStream& remote_;
  LineChannel& local_;
  RelayPlace place_;
};

}  // namespace

Result<void> relay_lines(NodeStream& remote, LineChannel& local, RelayPlace place) {
  notice_a_dead_peer(remote.descriptor());
  return LineRelay(remote, local, place).run();
}

}  // namespace nexa::protocol
