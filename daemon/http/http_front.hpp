#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/os/workers.hpp"
#include "base/text/json_record.hpp"
#include "daemon/http/body_budget.hpp"
#include "daemon/http/event_ring.hpp"
#include "daemon/http/http_connection.hpp"
#include "daemon/http/http_options.hpp"
#include "daemon/http/job_request.hpp"
#include "daemon/http/routing.hpp"

namespace nexa::daemon {

/// What nexad sends to a new front, with the listening socket.
struct FrontSetup {
  HttpOptions options;
  base::TlsIdentity tls;  ///< empty: no TLS
  std::uint64_t last_event = 0;
};
void front_setup_fields(base::JsonRecord& json, FrontSetup& setup);

/// The process that speaks TLS and HTTP for nexad. It has no privileges, no state and no say in who
/// may do what: it turns requests into calls, and their outcomes into responses.
class HttpFront {
 public:
  /// The entry point of the process. Returns its exit status once nexad has ended.
  static int run();

 private:
  /// What a request is waiting for.
  enum class Step : std::uint8_t { none, permission, body, decoding, input, result };

  struct Exchange {
    RoutedRequest request;
    Step step = Step::none;
    std::uint64_t call = 0;  ///< that nexad has yet to answer
    BodyBudget::Reservation reservation;
    base::FileDescriptor body_file;
    std::shared_ptr<const std::string> job_body;
    JobRequest job;
    std::optional<EventRing::Follower> follower;
  };
  struct Client {
    std::uint64_t number = 0;
    std::string peer;
    std::string identity;  ///< once a request was authenticated; until then its address
    bool is_known = false;
    std::string refusal;  ///< why its first request gets 503
    std::optional<HttpConnection> connection;
    Exchange exchange;
  };

  HttpFront(FrontSetup setup, base::Poller& poller, protocol::LineChannel& link,
            base::FileDescriptor listener);
  core::Result<void> serve();

  // Connections.
  void accept();
  void admit(base::FileDescriptor socket, const std::string& peer);
  void identify(Client& client, const std::string& identity);
  void drop(std::uint64_t number);
  void pump_all();
  void end_exchange(Client& client);
  void count_response(Client& client);

  // Requests.
  void on_head(Client& client);
  void on_body(Client& client);
  void read_into_memory(Client& client, std::uint64_t most_bytes);
  void decode_job(Client& client);
  void continue_job(Client& client);
  void call(Client& client, Step step, LinkHead::Kind kind, const std::string& name,
            const nlohmann::ordered_json& params, base::FileDescriptor file = {});

  // What nexad says.
  core::Result<void> read_link();
  void on_permission(Client& client, protocol::Line line);
  void on_result(Client& client, protocol::Line line);
  void on_event(Client& client, const std::string& body);
  static void on_problem(Client& client, int status, const std::string& body);
  [[nodiscard]] std::string own_metrics() const;

  HttpOptions options_;
  base::TlsIdentity identity_;
  base::ServerSocket::Context tls_;
  base::Poller& poller_;
  protocol::LineChannel& link_;
  base::FileDescriptor listener_;
  EventRing events_;
  BodyBudget bodies_;
  std::map<std::uint64_t, std::unique_ptr<Client>> clients_;  ///< the oldest first
  std::map<std::string, std::uint32_t> connections_of_;       ///< by identity
  std::set<std::uint64_t> unknown_;                           ///< clients that never authenticated
  std::set<std::uint64_t> followers_;
  std::set<std::uint64_t> awake_;
  std::map<std::uint64_t, std::uint64_t> client_of_call_;
  std::uint64_t last_number_ = 0;                                   ///< of clients and calls
  std::map<std::pair<std::string, int>, std::uint64_t> responses_;  ///< by call and status
  core::Result<void> link_state_;
  std::unique_ptr<base::Workers> workers_;
};

}  // namespace nexa::daemon
