#include "daemon/backend/node_server.hpp"

#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <exception>
#include <filesystem>
#include <system_error>
#include <thread>
#include <utility>

#include "base/os/posix_file.hpp"
#include "base/text/json_record.hpp"
#include "daemon/store/replica_seal.hpp"
#include "daemon/store/state_folder.hpp"
#include "protocol/node_files.hpp"
#include "protocol/remote_user.hpp"

namespace nexa::daemon {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;
using Json = nlohmann::ordered_json;
namespace fs = std::filesystem;

constexpr std::chrono::milliseconds rest_without_room{100};
/// Between questions for a task, each time twice as long, and when to leave it to the node.
constexpr std::chrono::milliseconds first_rest_without_task{2};
constexpr std::chrono::milliseconds last_rest_without_task{64};
/// What a node may still send that has not heard yet that nobody listens.
constexpr std::uint64_t most_ignored = std::uint64_t{64} << 20;
constexpr core::Duration patience_at_the_end = core::seconds(2);

core::Error ending() {
  return make_error(ErrorCode::unreachable, "nexad is shutting down", "try again later");
}

/// Folders that are removed unless they were moved elsewhere by then.
struct ReceivedFolders {
  ReceivedFolders() = default;
  ReceivedFolders(const ReceivedFolders&) = delete;
  ReceivedFolders& operator=(const ReceivedFolders&) = delete;
  ~ReceivedFolders() {
    std::error_code ignored;
    for (const base::GroupCommit::Move& move : moves) {
      if (!move.from.empty()) fs::remove_all(move.from, ignored);
    }
  }
  std::vector<base::GroupCommit::Move> moves;
};

Result<void> empty_folder(const std::string& path) {
  std::error_code error;
  fs::remove_all(path, error);
  if (error) return base::system_error("empty", path, error.value());
  return base::make_folder(path);
}

/// The replicas that a node wants to hand in. None where the message is not about that.
std::vector<core::ReplicaAttempt> replicas_of(const Json& request) {
  const auto list = request.find("hand_in");
  if (list == request.end() || !list->is_array() || list->size() > protocol::most_handed_in)
    return {};
  std::vector<core::ReplicaAttempt> replicas;
  for (const Json& text : *list) {
    const auto key =
        text.is_string() ? core::parse_replica_attempt(text.get<std::string>()) : std::nullopt;
    if (!key || std::find(replicas.begin(), replicas.end(), *key) != replicas.end()) return {};
    replicas.push_back(*key);
  }
  return replicas;
}

}  // namespace

struct NodeServer::Session {
  Session(std::uint64_t its_number, base::FileDescriptor socket, core::Duration patience)
      : number(its_number), stream(std::move(socket), patience) {}
  const std::uint64_t number;
  protocol::NodeStream stream;
  // For the one thread:
  std::string node;  ///< empty: still a stranger
  bool is_sent_away = false;
};

NodeServer::NodeServer(Options options, base::Poller& poller, NodeHandlers handlers)
    : options_(std::move(options)), poller_(poller), handlers_(std::move(handlers)) {}

Result<std::unique_ptr<NodeServer>> NodeServer::open(Options options, base::Poller& poller,
                                                     NodeHandlers handlers) {
  std::unique_ptr<NodeServer> server(
      new NodeServer(std::move(options), poller, std::move(handlers)));
  if (auto emptied = empty_folder(server->options_.receiving); !emptied) return emptied.error();
  auto main = base::MainThread::open(poller, server->handlers_.commit);
  if (!main) return main.error();
  server->main_ = std::move(*main);
  auto places = base::GroupCommit::open(server->options_.receiving);
  if (!places) return places.error();
  server->places_ = std::move(*places);
  if (server->options_.address.empty()) return server;
  auto listener = protocol::listen_for_nodes(server->options_.address);
  if (!listener) return listener.error();
  server->listener_ = std::move(*listener);
  const auto added =
      poller.add(server->listener_.get(),
                 [self = server.get()](const base::Poller::Happened&) { self->accept(); });
  if (!added) return added.error();
  return server;
}

NodeServer::~NodeServer() {
  if (listener_.is_open()) poller_.remove(listener_.get());
  if (main_) main_->close();
  for (const auto& [number, session] : sessions_) {
    ::shutdown(session->stream.descriptor(), SHUT_RDWR);
  }
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wanted_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

// --- in the one thread

void NodeServer::accept() {
  while (true) {
    base::FileDescriptor socket(
        ::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (!socket.is_open()) {
      // Who waits to be accepted would be reported again at once, for as long as there is no room.
      if (errno != EAGAIN && errno != EINTR && errno != ECONNABORTED) {
        poller_.rest(listener_.get(), rest_without_room);
      }
      return;
    }
    // One too many sees its connection end, and comes again.
    adopt(std::move(socket));
  }
}

bool NodeServer::adopt(base::FileDescriptor socket) {
  if (sessions_.size() >= options_.most_connections) return false;
  begin(std::move(socket));
  return true;
}

void NodeServer::begin(base::FileDescriptor socket) {
  make_room_for_strangers();
  const std::uint64_t number = ++last_session_;
  const auto& session = sessions_[number] =
      std::make_unique<Session>(number, std::move(socket), options_.patience_with_strangers);
  bool needs_thread = false;
  {
    const std::lock_guard lock(mutex_);
    begun_.push_back(session.get());
    needs_thread = idle_ < begun_.size();
  }
  wanted_.notify_one();
  if (!needs_thread) return;
  try {
    threads_.emplace_back([this] { serve_sessions(); });
  } catch (const std::system_error& error) {
    spdlog::warn("cannot create a thread, so a node connection has to wait: {}", error.what());
  }
}

void NodeServer::make_room_for_strangers() {
  const auto is_stranger = [](const auto& each) {
    return each.second->node.empty() && !each.second->is_sent_away;
  };
  const auto strangers = std::count_if(sessions_.begin(), sessions_.end(), is_stranger);
  if (static_cast<std::size_t>(strangers) < options_.most_strangers) return;
  Session& oldest = *std::find_if(sessions_.begin(), sessions_.end(), is_stranger)->second;
  oldest.is_sent_away = true;
  ::shutdown(oldest.stream.descriptor(), SHUT_RDWR);
}

Result<void> NodeServer::admit(Session& session, const std::string& node) {
  const auto of_node = std::count_if(sessions_.begin(), sessions_.end(),
                                     [&](const auto& each) { return each.second->node == node; });
  if (static_cast<std::size_t>(of_node) >= options_.most_connections_of_node) {
    return make_error(ErrorCode::unreachable,
                      "node '" + node + "' already has " + std::to_string(of_node) + " connections",
                      "the node must wait until one of them closes");
  }
  session.node = node;
  return {};
}

// --- in the threads of sessions

void NodeServer::serve_sessions() {
  std::unique_lock lock(mutex_);
  while (true) {
    ++idle_;
    wanted_.wait(lock, [this] { return stopping_ || !begun_.empty(); });
    --idle_;
    if (stopping_) return;
    Session& session = *begun_.front();
    begun_.pop_front();
    lock.unlock();
    serve(session);
    lock.lock();
  }
}

void NodeServer::serve(Session& session) {
  protocol::NodeStream& stream = session.stream;
  try {
    if (const auto served = answer_requests(session); !served) {
      protocol::send_error(stream, served.error());
      // A connection that is closed while something comes is torn, and the error with it.
      ::shutdown(stream.descriptor(), SHUT_WR);
      stream.set_patience(patience_at_the_end);
      const auto ignore = [](std::string_view) { return Result<void>(); };
      static_cast<void>(stream.read_bytes(most_ignored, ignore).has_value());
    }
  } catch (const std::exception& error) {
    spdlog::error("node connection failed: {}", error.what());
  }
  ::shutdown(stream.descriptor(), SHUT_RDWR);
  main_->tell([this, number = session.number] { sessions_.erase(number); });
}

Result<void> NodeServer::answer_requests(Session& session) {
  protocol::NodeStream& stream = session.stream;
  const auto said = protocol::hear_caller(stream);
  if (!said) return said.error();
  if (protocol::is_of_user(*said)) return hand_over_user(session, *said);
  const auto key_of = [this](const std::string& name) {
    auto key = main_->ask([&] { return handlers_.key_of(name); });
    return key ? std::move(*key) : Result<base::PublicKey>(ending());
  };
  const auto offer = [this](const std::string& name, const base::PublicKey& key) {
    static_cast<void>(main_->ask([&] {
      if (handlers_.offer_key) handlers_.offer_key(name, key);
      return true;
    }));
  };
  const auto node = protocol::receive_node(stream, *said, *options_.credentials, key_of, offer);
  if (!node) return node.error();
  const auto admitted = main_->ask([&] {
    const auto reported = said->message.find("host_class");
    if (handlers_.class_reported && reported != said->message.end() && reported->is_string()) {
      handlers_.class_reported(*node, reported->get<std::string>());
    }
    return admit(session, *node);
  });
  if (!admitted) return ending();
  if (!*admitted) return *admitted;
  stream.set_patience(options_.patience);
  while (!stream.is_at_end()) {
    constexpr std::size_t largest_request = std::size_t{4} << 20;  // a job's `UsedFiles`
    const auto request = protocol::read_message(stream, largest_request);
    if (!request) return request.error();
    Result<void> answered = make_error(ErrorCode::unsupported, "unknown request",
                                       "a node can request 'task' or 'hand_in'");
    const auto task = request->find("task");
    if (task != request->end() && task->is_string()) {
      answered = send_task(stream, *node, task->get<std::string>());
    } else if (const auto replicas = replicas_of(*request); !replicas.empty()) {
      answered = take_results(stream, *node, replicas);
    } else if (handlers_.printed && request->contains("log")) {
      answered = take_printed(stream, *node, *request);
    } else if (handlers_.checks != nullptr && is_check_request(*request)) {
      answered = answer_check_request({stream, *node, *handlers_.checks, *main_, *places_,
                                       options_.receiving + '/' + std::to_string(++last_received_)},
                                      *request);
    }
    if (answered) continue;
    if (answered.error().code != ErrorCode::unreachable) {
      // It may hold names that the node has chosen, which must not look like lines of the log.
      const Json told = answered.error().message;
      spdlog::warn("sent an error to node {}: {}", *node,
                   told.dump(-1, ' ', true, Json::error_handler_t::replace));
    }
    return answered;
  }
  return {};
}

Result<void> NodeServer::hand_over_user(Session& session, const protocol::Introduction& said) {
  if (!handlers_.serve_user) {
    return make_error(ErrorCode::unsupported,
                      "nexad does not accept user connections on this port");
  }
  const auto user = protocol::receive_user(session.stream, said, *options_.credentials);
  if (!user) return user.error();
  // The one thread looks at the sockets of all sessions, so that it has to be the one who takes it.
  const auto handed_over = main_->ask([&] {
    handlers_.serve_user(session.stream.release(), *user);
    return true;
  });
  return handed_over ? Result<void>() : ending();
}

Result<void> NodeServer::send_task(protocol::NodeStream& stream, const std::string& node,
                                   const std::string& replica) {
  const auto key = core::parse_replica_attempt(replica);
  if (!key) return make_error(ErrorCode::invalid_argument, "invalid replica ID '" + replica + '\'');
  // A replica begins some milliseconds before Slurm has said where. For the node to come again
  // would take longer.
  auto task = main_->ask([&] { return handlers_.task_of(*key, node); });
  for (auto rest = first_rest_without_task;
       task && !*task && task->error().code == ErrorCode::unreachable &&
       rest <= last_rest_without_task;
       rest *= 2) {
    std::this_thread::sleep_for(rest);
    task = main_->ask([&] { return handlers_.task_of(*key, node); });
  }
  if (!task) return ending();
  if (!*task) return task->error();
  const std::string text = to_json(**task);
  auto sent = protocol::send_message(stream, {{"bytes", text.size()}});
  if (sent) sent = stream.write(text);
  for (const protocol::TaskInput& input : (*task)->inputs) {
    if (!sent) return sent;
    sent = protocol::send_input(stream, input.path);
  }
  return sent ? stream.flush() : sent;
}

Result<void> NodeServer::take_printed(protocol::NodeStream& stream, const std::string& node,
                                      const Json& request) {
  std::optional<core::ReplicaAttempt> key;
  protocol::PrintedLogs printed;
  auto read = base::read_json(request, "the request", [&](base::JsonRecord& json) {
    std::string replica;
    json.field("log", replica);
    key = core::parse_replica_attempt(replica);
    json.require(key.has_value(), "log", "a replica ID such as 12.1.0");
    protocol::printed_field(json, printed);
  });
  if (!read) return read;
  auto wish = main_->ask([&] { return handlers_.printed(*key, node, printed); });
  if (!wish) return ending();
  Json response = Json::object();
  base::JsonRecord record(response);
  protocol::log_wish_fields(record, *wish);
  return protocol::send_message(stream, response);
}

Result<void> NodeServer::take_results(protocol::NodeStream& stream, const std::string& node,
                                      const std::vector<core::ReplicaAttempt>& replicas) {
  using Places = std::vector<std::optional<HandInPlace>>;
  const auto places = main_->ask([&]() -> Result<Places> {
    Places found;
    for (const core::ReplicaAttempt& key : replicas) {
      auto place = handlers_.place_of(key, node);
      if (!place) return place.error();
      found.push_back(std::move(*place));
    }
    return found;
  });
  if (!places) return ending();
  if (!*places) return places->error();
  std::vector<std::size_t> wanted;
  Json to_send = Json::array();
  ReceivedFolders received;
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    const auto& place = (**places)[i];
    if (!place) continue;
    if (::access(place->folder.c_str(), F_OK) == 0) {
      // It may have come by another connection just now, and the node forgets it.
      received.moves.push_back({.from = {}, .to = place->folder});
      continue;
    }
    wanted.push_back(i);
    to_send.push_back(to_text(replicas[i]));
  }
  if (auto sent = protocol::send_message(stream, {{"send", std::move(to_send)}}); !sent)
    return sent;
  for (const std::size_t i : wanted) {
    const HandInPlace& place = *(**places)[i];
    received.moves.push_back(
        {options_.receiving + '/' + std::to_string(++last_received_), place.folder});
    auto taken = protocol::receive_replica_files(stream, received.moves.back().from, place.limits);
    if (taken) taken = seal_replica(received.moves.back().from);
    if (!taken) return taken;
  }
  if (auto moved = places_->move(received.moves); !moved) return moved;
  main_->tell([this, replicas, there = **places] {
    for (std::size_t i = 0; i < replicas.size(); ++i) {
      if (there[i]) handlers_.handed_in(replicas[i]);
    }
  });
  return protocol::send_message(stream, {{"taken", true}});
}

}  // namespace nexa::daemon
