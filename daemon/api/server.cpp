#include "daemon/api/server.hpp"

#include <fcntl.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <utility>

#include "daemon/api/call_json.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

constexpr unsigned for_all = 0666;
constexpr unsigned for_us = 0600;
constexpr std::chrono::milliseconds rest_without_descriptors{100};

/// The name of a user as accounts of the ledger spell it.
std::string user_name(uid_t user) {
  std::array<char, 4096> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  if (::getpwuid_r(user, &entry, buffer.data(), buffer.size(), &found) != 0 || found == nullptr) {
    return "uid" + std::to_string(user);
  }
  std::string name = entry.pw_name;
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           c == '_' || c == '-';
  };
  // Two users must never share an account because their names were made plain.
  if (name.empty() || name.size() > 64 || !std::all_of(name.begin(), name.end(), is_plain)) {
    return "uid" + std::to_string(user);
  }
  return name;
}

}  // namespace

void Call::answer(CallOutcome outcome) const {
  server.answer(connection, request.id, std::move(outcome));
}

Server::Server(Options options, io::Poller& poller, Host& host, io::Workers& workers,
               io::FileDescriptor listener, std::unique_ptr<InputCopies> input_copies)
    : options_(std::move(options)),
      poller_(poller),
      host_(host),
      workers_(workers),
      listener_(std::move(listener)),
      input_copies_(std::move(input_copies)),
      input_owners_(host.history()) {
  for (const auto& [id, job] : host_.cluster().jobs()) {
    for (const core::JobInput& input : job.description.inputs) {
      if (input.sha256) input_owners_.note(job.user, *input.sha256);
    }
  }
}

Result<std::unique_ptr<Server>> Server::open(const Options& options, io::Poller& poller, Host& host,
                                             io::Workers& workers) {
  auto listener = protocol::listen_at(options.socket, options.open_to_all ? for_all : for_us);
  if (!listener) return listener.error();
  auto copies = InputCopies::create(poller, host.cache());
  if (!copies) return copies.error();
  std::unique_ptr<Server> server(
      new Server(options, poller, host, workers, std::move(*listener), std::move(*copies)));
  Server* const self = server.get();
  auto added =
      poller.add(self->listener_.get(), [self](const io::Poller::Happened&) { self->accept(); });
  if (!added) return added.error();
  host.on_job_changed([self](core::JobId job) { self->job_changed(job); });
  return server;
}

Server::~Server() {
  host_.on_job_changed({});
  poller_.remove(listener_.get());
  for (const auto& [number, connection] : connections_) {
    poller_.remove(connection.channel.descriptor());
  }
  ::unlink(options_.socket.c_str());
}

Caller Server::caller_of(std::uint32_t user) const {
  Caller caller;
  caller.user = user_name(user);
  const auto& named = host_.cluster().setup().administrators;
  caller.is_admin = user == 0 || user == ::geteuid() ||
                    std::find(named.begin(), named.end(), caller.user) != named.end();
  return caller;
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
    io::FileDescriptor socket(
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

bool Server::serve_at(io::FileDescriptor socket, std::uint32_t user) {
  Caller caller = caller_of(user);
  if (!may_connect(caller)) return false;
  const std::uint64_t number = ++last_connection_;
  const int descriptor = socket.get();
  connections_.emplace(number,
                       Connection{protocol::LineChannel(std::move(socket)), std::move(caller)});
  const auto added = poller_.add(descriptor, [this, number](const io::Poller::Happened& happened) {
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
  serve_call({.server = *this,
              .host = host_,
              .workers = workers_,
              .caller = connection.caller,
              .connection = number,
              .request = std::move(*request),
              .descriptor = std::move(line.descriptor)});
}

void Server::send(std::uint64_t number, std::string line, io::FileDescriptor descriptor) {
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
  const io::Poller::Happened wanted{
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
  std::erase_if(waiting_, [&](const Waiting& one) { return one.connection == number; });
}

// --- who waits for jobs

void Server::wait_for(const Call& call, std::vector<core::JobId> jobs) {
  Waiting waiting{call.connection, call.request.id, std::move(jobs), {}, {}};
  waiting.asked_for.insert(waiting.jobs.begin(), waiting.jobs.end());
  for (const core::JobId id : waiting.jobs) {
    const JobRecord& job = *host_.cluster().find(id);
    send(waiting.connection,
         protocol::event_line(waiting.request, progress_json(host_.cluster(), job)));
    if (!job.decided) waiting.undecided.insert(id);
  }
  if (waiting.undecided.empty()) {
    answer(waiting);
  } else {
    waiting_.push_back(std::move(waiting));
  }
}

void Server::answer(const Waiting& waiting) {
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const core::JobId id : waiting.jobs) {
    const JobRecord& job = *host_.cluster().find(id);
    list.push_back({{"job", id.value},
                    {"state", to_text(job.phase())},
                    {"outcome", validator::to_text(job.decided->outcome)}});
  }
  CallAnswer all;
  all.result["jobs"] = std::move(list);
  answer(waiting.connection, waiting.request, std::move(all));
}

void Server::job_changed(core::JobId id) {
  const JobRecord* job = host_.cluster().find(id);
  if (job == nullptr) return;
  for (Waiting& waiting : waiting_) {
    if (!waiting.asked_for.contains(id)) continue;
    send(waiting.connection,
         protocol::event_line(waiting.request, progress_json(host_.cluster(), *job)));
    if (job->decided) waiting.undecided.erase(id);
    if (waiting.undecided.empty()) answer(waiting);
  }
  std::erase_if(waiting_, [](const Waiting& waiting) { return waiting.undecided.empty(); });
}

}  // namespace nexa::daemon
