#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/net/tls.hpp"
#include "base/os/subprocess.hpp"
#include "daemon/api/api.hpp"
#include "daemon/http/authentication.hpp"
#include "daemon/http/front_link.hpp"
#include "daemon/http/http_options.hpp"

namespace nexa::daemon {

/// nexad's side of the HTTP API. It keeps the listening socket and an `HttpFront` process,
/// authenticates that process's calls, and passes them to the `Api`. As with `Server`, responses
/// leave by `flush`, after the commit.
class HttpGateway {
 public:
  /// `program` is nexad. All references must outlive the result. Errors: those of listening and of
  /// the certificate; `invalid_argument`.
  static core::Result<std::unique_ptr<HttpGateway>> open(const HttpOptions& options,
                                                         std::string program, base::Poller& poller,
                                                         EventSink& events, Api& api);
  HttpGateway(const HttpGateway&) = delete;
  HttpGateway& operator=(const HttpGateway&) = delete;
  ~HttpGateway();

  /// Publishes events, ends calls whose credentials have become invalid, and sends responses.
  void flush();
  [[nodiscard]] std::optional<core::Duration> until_next_event() const;

 private:
  struct OpenCall {
    Caller caller;
    std::string identity;
  };
  class LinkResponder;

  HttpGateway(HttpOptions options, std::string program, base::Poller& poller, EventSink& events,
              Api& api);
  core::Result<void> listen();
  core::Result<void> load_certificate(const std::string& events);
  core::Result<void> start_front();
  void stop_front();
  void read();
  void serve(const LinkHead& head, protocol::Line line);
  void send(const LinkHead& head, const nlohmann::ordered_json& body,
            base::FileDescriptor file = {});
  void refuse(std::uint64_t id, const Problem& problem);
  void close_call(std::uint64_t id);
  void end_invalid_calls();
  void publish(const char* type, const std::string& reader, const nlohmann::ordered_json& event);
  void publish_nodes();

  HttpOptions options_;
  std::string program_;
  base::Poller& poller_;
  EventSink& events_;
  Api& api_;
  base::TlsIdentity tls_;
  base::FileDescriptor listener_;
  std::optional<base::Subprocess> front_;
  std::optional<protocol::LineChannel> link_;
  std::uint64_t generation_ = 0;  ///< of the front
  bool is_broken_ = false;
  bool waits_to_write_ = false;
  core::Time next_start_{};

  RateLimits rates_;
  std::map<std::uint64_t, OpenCall> calls_;
  std::map<std::string, std::uint32_t> calls_of_;  ///< by identity
  core::Time next_check_{};
  std::uint64_t last_event_ = 0;
  core::Time published_state_{};
  std::vector<std::string_view> node_states_;
};

}  // namespace nexa::daemon
