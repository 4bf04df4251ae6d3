#include "daemon/api/server.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <utility>

namespace nexa::daemon {
namespace {

using core::Result;

constexpr unsigned for_all = 0666;
constexpr unsigned for_us = 0600;
constexpr std::chrono::milliseconds rest_without_descriptors{100};

}  // namespace

class Server::SocketResponder final : public Responder {
 public:
  SocketResponder(Server& server, std::uint64_t connection, std::uint64_t request)
      : server_(server), connection_(connection), request_(request) {}

  void send_event(const nlohmann::ordered_json& event) override {
    server_.send(connection_, protocol::event_line(request_, event));
  }
  void answer(CallOutcome outcome) override {
    server_.answer(connection_, request_, std::move(outcome));
  }
  [[nodiscard]] bool is_connected() const override {
    return server_.connections_.contains(connection_);
  }

 private:
  Server& server_;
  std::uint64_t connection_;
  std::uint64_t request_;
};

Server::Server(Options options, base::Poller& poller, Api& api, base::FileDescriptor listener)
    : options_(std::move(options)), poller_(poller), api_(api), listener_(std::move(listener)) {}

Result<std::unique_ptr<Server>> Server::open(const Options& options, base::Poller& poller,
                                             Api& api) {
  auto listener = protocol::listen_at(options.socket, options.open_to_all ? for_all : for_us);
  if (!listener) return listener.error();
  std::unique_ptr<Server> server(new Server(options, poller, api, std::move(*listener)));
  Server* const self = server.get();
  auto added =
      poller.add(self->listener_.get(), [self](const base::Poller::Happened&) { self->accept(); });
  if (!added) return added.error();
  return server;
}

Server::~Server() {
  poller_.remove(listener_.get());
  for (const auto& [number, connection] : connections_) {
    poller_.remove(connection.channel.descriptor());
  }
  connections_.clear();
  api_.drop_disconnected();
  ::unlink(options_.socket.c_str());
}

bool Server::may_connect(const Caller& caller) const {
  const auto of_user = std::count_if(connections_.begin(), connections_.end(), [&](const auto& it) {
    return it.second.caller.user == caller.user;
  });
  const std::size_t most =
      caller.is_admin ? options_.most_connections / 2 : options_.most_connections_of_user;
  return connections_.size() < options_.most_connections &&
         static_cast<std::size_t>(of_user) < most;
}

void Server::accept() {
  while (true) {
    base::FileDescriptor socket(
        ::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (!socket.is_open()) {
      // Who waits to be accepted would be reported again at once, for as long as there is no room.
      if (errno == EMFILE || errno == ENFILE || errno == ENOMEM || errno == ENOBUFS) {
        poller_.rest(listener_.get(), rest_without_descriptors);
      }
      return;
    }
    // One too many is not served, and sees its connection end.
    if (const auto peer = protocol::peer_of(socket.get())) serve_at(std::move(socket), peer->user);
  }
}

bool Server::serve_at(base::FileDescriptor socket, std::uint32_t user) {
  Caller caller = api_.caller_of(user);
  if (!may_connect(caller)) return false;
  const std::uint64_t number = ++last_connection_;
  const int descriptor = socket.get();
  connections_.emplace(
      number, Connection{protocol::LineChannel(std::move(socket), protocol::server_channel_limits),
                         std::move(caller)});
  const auto added =
      poller_.add(descriptor, [this, number](const base::Poller::Happened& happened) {
        to_flush_.insert(number);
        if (happened.readable) read(number);
        serve_lines(number);
      });
  if (!added) connections_.erase(number);
  return added.has_value();
}

void Server::read(std::uint64_t number) {
  const auto found = connections_.find(number);
  if (found == connections_.end()) return;
  const auto open = found->second.channel.feed();
  if (!open || !*open) found->second.broken = true;
}

bool Server::may_ask(const Connection& connection) const {
  return connection.unanswered + connection.channel.queued_descriptors() < options_.most_open_calls;
}

void Server::serve_lines(std::uint64_t number) {
  const auto found = connections_.find(number);
  if (found == connections_.end()) return;
  while (may_ask(found->second)) {
    auto line = found->second.channel.next();
    if (!line) return;
    serve(number, std::move(*line));
  }
}

void Server::serve(std::uint64_t number, protocol::Line line) {
  auto request = protocol::parse_request(line.text);
  if (!request) {
    send(number, protocol::error_line(0, {.error = request.error(), .pointer = {}}));
    return;
  }
  Connection& connection = connections_.at(number);
  ++connection.unanswered;
  api_.serve(request->call, connection.caller, std::move(request->with), std::move(line.descriptor),
             std::make_shared<SocketResponder>(*this, number, request->id));
}

void Server::send(std::uint64_t number, std::string line, base::FileDescriptor descriptor) {
  const auto found = connections_.find(number);
  if (found == connections_.end()) return;
  to_flush_.insert(number);
  if (!found->second.channel.send(std::move(line), std::move(descriptor))) {
    found->second.broken = true;
  }
}

void Server::answer(std::uint64_t connection, std::uint64_t request, CallOutcome outcome) {
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return;
  --found->second.unanswered;
  if (auto* answer = std::get_if<CallAnswer>(&outcome)) {
    send(connection, protocol::result_line(request, answer->result), std::move(answer->descriptor));
  } else {
    send(connection, protocol::error_line(request, std::get<protocol::CallError>(outcome)));
  }
}

void Server::flush() {
  for (const std::uint64_t number : std::exchange(to_flush_, {})) {
    const auto found = connections_.find(number);
    if (found == connections_.end()) continue;
    Connection& connection = found->second;
    const bool sent = connection.channel.flush().has_value();
    if (!sent || connection.broken) {
      drop(number);
      continue;
    }
    watch(connection);
  }
}

void Server::watch(Connection& connection) {
  // Lines that had to wait are served once the socket takes their answers.
  const bool has_lines = connection.channel.has_next();
  const base::Poller::Happened wanted{
      .readable = !has_lines,
      .writable = connection.channel.wants_to_write() || (has_lines && may_ask(connection))};
  if (wanted.readable == connection.wanted.readable &&
      wanted.writable == connection.wanted.writable) {
    return;
  }
  connection.wanted = wanted;
  static_cast<void>(poller_.want(connection.channel.descriptor(), wanted).has_value());
}

void Server::drop(std::uint64_t number) {
  const auto found = connections_.find(number);
  if (found == connections_.end()) return;
  poller_.remove(found->second.channel.descriptor());
  connections_.erase(found);
  api_.drop_disconnected();
}

}  // namespace nexa::daemon
