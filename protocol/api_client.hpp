#pragma once

#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "base/net/http_client.hpp"
#include "base/os/posix_file.hpp"
#include "core/result.hpp"
#include "protocol/routes.hpp"

namespace nexa::protocol {

/// What a call was answered with.
struct Answer {  // NOLINT(bugprone-exception-escape): a null JSON value cannot throw
  nlohmann::ordered_json result;
  base::FileDescriptor descriptor;  ///< a file that came along; not open: none
};

struct ApiServer {
  std::string url;
  std::string token{};
  std::string fingerprint{};  ///< empty: the token's; `none`: the system's CAs decide
};
/// The fingerprint to pin; empty: none.
std::string pin_of(const ApiServer& server);

/// Makes nexad's calls over its HTTP API, one at a time.
class ApiClient {
 public:
  using Json = nlohmann::ordered_json;
  /// Returns the value of the `Authorization` header.
  using Authorize = std::function<std::string(std::string_view call, const Json& with)>;

  /// Without `authorize`, the server's token is used. Errors: `invalid_argument`, `unsupported`.
  static core::Result<std::unique_ptr<ApiClient>> create(const ApiServer& server,
                                                         Authorize authorize = {});

  /// While this returns false, calls end with `conflict`.
  void set_tick(std::function<bool()> tick) { tick_ = std::move(tick); }

  /// As over the Unix socket: lists are complete, and `file` is uploaded whole. After `hello`, a
  /// call that changes something is repeated if its response is lost. With a standby, any call is.
  core::Result<Answer> call(std::string_view name, const Json& with,
                            const base::FileDescriptor& file = {},
                            const std::function<void(const Json&)>& on_event = {});
  /// One request, with the body, sink and headers of `exchange`. It waits while nexad is busy.
  /// Errors: what nexad answers; those of `base::HttpClient::send`.
  core::Result<Json> request(std::string_view name, const Json& with, base::HttpExchange exchange);
  /// Appends to `file` what it lacks of a download, for as long as attempts make progress.
  /// `admit` is asked before each write, with its size.
  core::Result<Json> download(std::string_view name, const Json& with, int file,
                              const std::function<core::Result<void>(std::size_t)>& admit = {});

  [[nodiscard]] const std::string& error_pointer() const { return pointer_; }
  /// Of the last response.
  [[nodiscard]] long status() const { return status_; }

 private:
  ApiClient(std::unique_ptr<base::HttpClient> http, Authorize authorize)
      : http_(std::move(http)), authorize_(std::move(authorize)) {}
  core::Result<Answer> attempt(const Route* route, std::string_view name, Json with,
                               const base::FileDescriptor& file,
                               const std::function<void(const Json&)>& on_event);
  core::Result<Json> follow_stream(std::string_view name, const Json& with,
                                   const std::function<void(const Json&)>& on_event);
  core::Result<Json> all_pages(const Route& route, Json with);
  core::Error error_in(const Json& problem);

  std::unique_ptr<base::HttpClient> http_;
  Authorize authorize_;
  std::function<bool()> tick_;
  std::string pointer_;
  long status_ = 0;
  bool has_standby_ = false;
  bool knows_keys_ = false;  ///< nexad does
  std::string key_;          ///< of the current call
};

}  // namespace nexa::protocol
