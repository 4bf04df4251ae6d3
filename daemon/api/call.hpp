#pragma once

#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "base/os/posix_file.hpp"
#include "base/os/workers.hpp"
#include "core/ids.hpp"
#include "daemon/state/cluster_fact.hpp"
#include "daemon/state/token_record.hpp"
#include "protocol/protocol.hpp"

namespace nexa::daemon {

class Api;
class Backends;
class EventSink;
class Keys;
class TaskBuilder;

/// The user that a transport has authenticated.
struct Caller {
  std::string user;
  bool is_admin = false;  ///< root, the user of the daemon, or one whom the cluster's file names
  // Only over HTTP, with either a token or an agent's key:
  std::string token{};  ///< its ID
  TokenScope scope = TokenScope::admin;
  std::optional<core::NodeId> agent{};
  bool is_session = false;  ///< the token is a browser's cookie
  /// A session that was started on the Unix socket may manage its user's agents, as the user may.
  bool is_from_socket = false;
  std::string address{};  ///< only of an HTTP client without credentials

  [[nodiscard]] bool is_over_http() const { return !token.empty() || agent.has_value(); }
};

/// What a call is answered with.
struct CallAnswer {
  nlohmann::ordered_json result = nlohmann::ordered_json::object();
  base::FileDescriptor descriptor;
};
using CallOutcome = std::variant<CallAnswer, protocol::CallError>;

/// The way back to the client of one call. A transport must hold what it is given until the event
/// sink has committed, and discards it if the client has disconnected.
class Responder {
 public:
  Responder() = default;
  Responder(const Responder&) = delete;
  Responder& operator=(const Responder&) = delete;
  virtual ~Responder() = default;

  /// Any number of events may precede the answer.
  virtual void send_event(const nlohmann::ordered_json& event) = 0;
  virtual void answer(CallOutcome outcome) = 0;
  [[nodiscard]] virtual bool is_connected() const = 0;
  /// The call is about to change the cluster.
  virtual void before_change() {}
};

/// A call in progress, whatever transport it came by.
struct Call {
  Api& api;
  EventSink& events;
  const Keys& keys;
  const TaskBuilder& tasks;
  Backends& backends;
  base::Workers& workers;
  Caller caller;
  nlohmann::ordered_json params;
  base::FileDescriptor body;  ///< an uploaded file; not open: none
  std::shared_ptr<Responder> responder;
  /// The transport has not read the body yet, and asks whether to, and into which file.
  bool awaits_body = false;

  /// Records an event that the call causes. The result of `Cluster::apply`.
  [[nodiscard]] core::Result<void> record(const ClusterFact& fact) const;
  /// Answers it, now or later; once.
  void answer(CallOutcome outcome) const { responder->answer(std::move(outcome)); }
};

}  // namespace nexa::daemon
