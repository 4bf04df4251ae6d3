#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <chrono>
#include "core/result.hpp"

namespace nexa::base {

/// The parts of `http://HOST:PORT` or `https://HOST:PORT`, which a path prefix may follow.
struct ServerUrl {
  bool is_secure = true;
  std::string host;       ///< without brackets
  std::string authority;  ///< always with the port
  std::string prefix;
  [[nodiscard]] std::string text() const {
    return (is_secure ? "https://" : "http://") + authority + prefix;
  }
};
/// Errors: `invalid_argument`, also for `http://` to anything but the loopback interface.
core::Result<ServerUrl> parse_server_url(std::string_view text);
/// The same for a leader and its standbys, separated by commas.
core::Result<std::vector<ServerUrl>> parse_server_urls(std::string_view text);
std::string to_text(const std::vector<ServerUrl>& servers);
/// For how long a client with several addresses waits until one of them answers.
inline constexpr std::chrono::seconds longest_takeover{45};
bool is_server_url(std::string_view text);
bool is_loopback_host(const std::string& host);

struct S3Keys;

struct HttpExchange {
  std::string method = "GET";
  std::string target;  ///< path and query
  std::vector<std::string> headers{};
  std::string body{};
  int file = -1;  ///< if open, the body is `file_bytes` of it from `file_offset`
  std::uint64_t file_offset = 0;
  std::uint64_t file_bytes = 0;
  /// libcurl sends a request again if a reused connection breaks. False: use a new connection.
  bool may_repeat = true;
  long stall_seconds = 60;  ///< without a byte in either direction; 0: no limit
  /// Receives the body of a 2xx response. False ends the request.
  std::function<bool(std::string_view)> sink{};
  const S3Keys* signed_with = nullptr;  ///< by AWS's version 4
};

struct HttpReply {
  long status = 0;
  std::map<std::string, std::string> headers;  ///< names in lower case
  std::string body;                            ///< unless a sink took it
};

/// Requests over a connection that is kept, to the one of several servers that accepts connections.
/// Honours `https_proxy` and `no_proxy`.
class HttpClient {
 public:
  /// Without a fingerprint, the system's CAs must vouch for the server. Errors: `unsupported`
  /// without libcurl. Errors name the server as `peer`.
  static core::Result<std::unique_ptr<HttpClient>> create(std::vector<ServerUrl> servers,
                                                          std::string fingerprint,
                                                          std::string peer = "nexad");
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;
  ~HttpClient();

  /// `goes_on` is asked ten times a second. Errors: `conflict` if it or the sink returns false;
  /// `refused` for an untrusted certificate; `unreachable`.
  core::Result<HttpReply> send(const HttpExchange& request, const std::function<bool()>& goes_on);
  /// False if the last request has certainly reached no server.
  [[nodiscard]] bool was_sent() const;

 private:
  struct State;
  explicit HttpClient(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace nexa::base
