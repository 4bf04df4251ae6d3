#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "base/os/poller.hpp"
#include "core/result.hpp"
#include "daemon/api/api.hpp"
#include "protocol/connection.hpp"
#include "protocol/protocol.hpp"

namespace nexa::daemon {

/// Serves clients at a Unix socket.
///
/// What a client is answered leaves this process by `flush`, which its owner calls once what the
/// answers tell of is on disk.
///
/// No user can use up what all need: each has so many connections, and each connection so many open
/// calls, which are those without an answer, and those whose answer holds a file that was not taken
/// yet. What else is asked waits until there are fewer.
class Server {
 public:
  struct Options {
    std::string socket;
    bool open_to_all = false;  ///< every user of this machine may connect, and not only ours
    std::size_t most_connections = 1000;
    std::size_t most_connections_of_user = 64;  ///< administrators have half of all
    std::size_t most_open_calls = 8;            ///< of a connection
  };

  /// Errors: those of `listen_at`.
  static core::Result<std::unique_ptr<Server>> open(const Options& options, base::Poller& poller,
                                                    Api& api);
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;
  ~Server();

  /// Serves a user at a connected Unix socket that does not block, as if he had come by the socket
  /// of nexad. False where he has too many connections, or there are.
  bool serve_at(base::FileDescriptor socket, std::uint32_t user);

  /// Sends what clients are to be told.
  void flush();
  [[nodiscard]] std::size_t connections() const { return connections_.size(); }

 private:
  struct Connection {
    protocol::LineChannel channel;
    Caller caller;
    std::size_t unanswered = 0;
    base::Poller::Happened wanted{.readable = true, .writable = false};
    bool broken = false;
  };
  class SocketResponder;

  Server(Options options, base::Poller& poller, Api& api, base::FileDescriptor listener);
  void accept();
  [[nodiscard]] bool may_connect(const Caller& caller) const;
  void read(std::uint64_t number);
  [[nodiscard]] bool may_ask(const Connection& connection) const;
  void serve_lines(std::uint64_t number);
  void serve(std::uint64_t number, protocol::Line line);
  void send(std::uint64_t number, std::string line, base::FileDescriptor descriptor = {});
  void watch(Connection& connection);
  void drop(std::uint64_t number);
  void answer(std::uint64_t connection, std::uint64_t request, CallOutcome outcome);

  Options options_;
  base::Poller& poller_;
  Api& api_;
  base::FileDescriptor listener_;
  std::map<std::uint64_t, Connection> connections_;
  std::uint64_t last_connection_ = 0;
  std::set<std::uint64_t> to_flush_;
};

}  // namespace nexa::daemon
