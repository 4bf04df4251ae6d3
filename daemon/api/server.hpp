#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "daemon/host.hpp"
#include "daemon/store/input_copies.hpp"
#include "daemon/store/input_owners.hpp"
#include "io/os/poller.hpp"
#include "io/os/workers.hpp"
#include "protocol/connection.hpp"
#include "protocol/protocol.hpp"

namespace nexa::daemon {

/// Who calls, by the kernel's word.
struct Caller {
  std::string user;
  bool is_admin = false;  ///< root, the user of the daemon, or one whom the cluster's file names
};

/// What a call is answered with.
struct CallAnswer {
  nlohmann::ordered_json result = nlohmann::ordered_json::object();
  io::FileDescriptor descriptor;
};
using CallOutcome = std::variant<CallAnswer, protocol::CallError>;

class Server;

/// A call in progress: what was asked, and by whom.
struct Call {
  Server& server;
  Host& host;
  io::Workers& workers;
  Caller caller;
  std::uint64_t connection = 0;
  protocol::Request request;
  io::FileDescriptor descriptor;  ///< that came along; not open: none

  /// Answers it, now or later; once.
  void answer(CallOutcome outcome) const;
};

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
  static core::Result<std::unique_ptr<Server>> open(const Options& options, io::Poller& poller,
                                                    Host& host, io::Workers& workers);
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;
  ~Server();

  /// Serves a user at a connected Unix socket that does not block, as if he had come by the socket
  /// of nexad. False where he has too many connections, or there are.
  bool serve_at(io::FileDescriptor socket, std::uint32_t user);

  /// Sends what clients are to be told.
  void flush();
  [[nodiscard]] bool is_asked_to_stop() const { return stop_; }
  void ask_to_stop() { stop_ = true; }
  [[nodiscard]] std::size_t connections() const { return connections_.size(); }

  // For calls.
  void answer(std::uint64_t connection, std::uint64_t request, CallOutcome outcome);
  /// Tells the caller of each change of these jobs, and answers once all of them are decided.
  void wait_for(const Call& call, std::vector<core::JobId> jobs);
  [[nodiscard]] InputCopies& input_copies() { return *input_copies_; }
  [[nodiscard]] InputOwners& input_owners() { return input_owners_; }

 private:
  struct Connection {
    protocol::LineChannel channel;
    Caller caller;
    std::size_t unanswered = 0;
    io::Poller::Happened wanted{.readable = true, .writable = false};
    bool broken = false;
  };
  struct Waiting {
    std::uint64_t connection = 0;
    std::uint64_t request = 0;
    std::vector<core::JobId> jobs;    ///< in the order of the answer
    std::set<core::JobId> asked_for;  ///< the same
    std::set<core::JobId> undecided;  ///< of them
  };

  Server(Options options, io::Poller& poller, Host& host, io::Workers& workers,
         io::FileDescriptor listener, std::unique_ptr<InputCopies> input_copies);
  void accept();
  [[nodiscard]] bool may_connect(const Caller& caller) const;
  void read(std::uint64_t number);
  [[nodiscard]] bool may_ask(const Connection& connection) const;
  void serve_lines(std::uint64_t number);
  void serve(std::uint64_t number, protocol::Line line);
  void send(std::uint64_t number, std::string line, io::FileDescriptor descriptor = {});
  void watch(Connection& connection);
  void drop(std::uint64_t number);
  void job_changed(core::JobId job);
  /// True once it is answered.
  void answer(const Waiting& waiting);
  [[nodiscard]] Caller caller_of(std::uint32_t user) const;

  Options options_;
  io::Poller& poller_;
  Host& host_;
  io::Workers& workers_;
  io::FileDescriptor listener_;
  std::unique_ptr<InputCopies> input_copies_;
  InputOwners input_owners_;
  std::map<std::uint64_t, Connection> connections_;
  std::uint64_t last_connection_ = 0;
  std::vector<Waiting> waiting_;
  std::set<std::uint64_t> to_flush_;
  bool stop_ = false;
};

/// Finds the call and lets it answer. Unknown ones are answered with the nearest known name.
void serve_call(Call&& call);

}  // namespace nexa::daemon
