#include "protocol/api_client.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <chrono>
#include <optional>
#include <thread>
#include <utility>

#include "base/net/tls.hpp"
#include "base/text/json_members.hpp"
#include "base/text/strict_json.hpp"
#include "core/error_names.hpp"
#include "protocol/credentials.hpp"
#include "protocol/retry.hpp"

namespace nexa::protocol {
namespace {

using core::ErrorCode;
using core::make_error;
using core::Result;
using Json = nlohmann::ordered_json;

constexpr base::JsonLimits reply_limits{.depth = 32, .values = 20'000'000};

std::string percent_encoded(const Json& value) {
  std::string text;
  for (const char c : value.is_string() ? value.get<std::string>() : value.dump()) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_plain =
        (byte < 128 && std::isalnum(byte) != 0) || c == '.' || c == '-' || c == '_';
    text += is_plain ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return text;
}

/// Puts the parameters into the path, the query and the body.
void address_request(const Route& route, Json with, base::HttpExchange& exchange) {
  exchange.method = route.method;
  exchange.target = route.path;
  std::string query;
  for (const RouteParameter& parameter : route.parameters) {
    const auto value = with.find(parameter.name);
    if (value == with.end()) continue;
    if (parameter.is_in_path) {
      exchange.target.replace(exchange.target.find('{' + parameter.name + '}'),
                              parameter.name.size() + 2, percent_encoded(*value));
    } else {
      query += (query.empty() ? '?' : '&') + parameter.name + '=' + percent_encoded(*value);
    }
    with.erase(value);
  }
  exchange.target += query;
  if (route.body == Route::Body::file) {
    exchange.headers.emplace_back("Content-Type: application/octet-stream");
  } else if (route.body != Route::Body::none) {
    exchange.body = with.dump(-1, ' ', false, Json::error_handler_t::replace);
    exchange.headers.emplace_back("Content-Type: application/json");
  }
}

Result<Json> object_in(std::string_view text) {
  auto json = base::parse_strict_json(text, "the response", reply_limits);
  if (json && json->is_object()) return json;
  return make_error(ErrorCode::corrupt, "invalid response from nexad: it is not a JSON object",
                    "check that the URL is that of nexad");
}

std::uint64_t size_of_file(int file) {
  struct stat status {};
  return ::fstat(file, &status) == 0 ? static_cast<std::uint64_t>(status.st_size) : 0;
}

}  // namespace

std::string pin_of(const ApiServer& server) {
  if (!server.fingerprint.empty()) return server.fingerprint == "none" ? "" : server.fingerprint;
  const auto token = parse_token(server.token);
  return token ? token->fingerprint : "";
}

Result<std::unique_ptr<ApiClient>> ApiClient::create(const ApiServer& server, Authorize authorize) {
  auto url = base::parse_server_urls(server.url);
  if (!url) return url.error();
  if (!authorize && !parse_token(server.token)) {
    return make_error(
        ErrorCode::refused,
        server.token.empty() ? "no token for " + base::to_text(*url) : "the token is malformed",
        "set $NEXA_TOKEN to what 'nexa token create' prints on nexad's machine");
  }
  const std::string pin = pin_of(server);
  if (const auto valid = pin.empty() ? Result<void>() : base::check_fingerprint(pin); !valid) {
    return valid.error();
  }
  // An agent repeats its calls itself.
  const bool has_standby = url->size() > 1 && !authorize;
  auto http = base::HttpClient::create(std::move(*url), pin);
  if (!http) return http.error();
  if (!authorize) {
    authorize = [token = server.token](std::string_view, const Json&) { return "Bearer " + token; };
  }
  std::unique_ptr<ApiClient> client(new ApiClient(std::move(*http), std::move(authorize)));
  client->has_standby_ = has_standby;
  return client;
}

core::Error ApiClient::error_in(const Json& problem) {
  pointer_ = base::text_in(problem, "pointer");
  if (const auto code = core::error_code_of(base::text_in(problem, "code"))) {
    return make_error(*code, base::text_in(problem, "detail"), base::text_in(problem, "hint"));
  }
  return make_error(
      ErrorCode::unreachable, fmt::format("the server answered HTTP {}", status_),
      status_ == 413 ? "a proxy limits the size of requests; in nginx, raise client_max_body_size"
                     : "check that the URL is that of nexad");
}

Result<Json> ApiClient::request(std::string_view name, const Json& with,
                                base::HttpExchange exchange) {
  constexpr int most_waits = 300;
  constexpr int most_waits_while_busy = 100;
  pointer_.clear();
  status_ = 0;
  const Route* const route = route_of_call(name);
  if (route == nullptr) {
    return make_error(ErrorCode::unsupported, "this command is not available over HTTP",
                      "run it on nexad's machine");
  }
  address_request(*route, with, exchange);
  exchange.headers.push_back("Authorization: " + authorize_(name, with));
  if (!key_.empty()) exchange.headers.push_back("Idempotency-Key: " + key_);
  for (int waits = 0;; ++waits) {
    auto reply = http_->send(exchange, tick_);
    if (!reply) return reply.error();
    status_ = reply->status;
    const bool is_busy = status_ == 503 && reply->headers.contains("retry-after");
    const int most = status_ == 429 ? most_waits : is_busy ? most_waits_while_busy : 0;
    if (waits < most && (!tick_ || tick_())) {
      std::this_thread::sleep_for(std::chrono::milliseconds(200));
      continue;
    }
    if (status_ / 100 != 2) return error_in(object_in(reply->body).value_or(Json::object()));
    if (route->reply == Route::Reply::stream) return Json::object();
    return object_in(route->reply == Route::Reply::file ? reply->headers[std::string(result_header)]
                                                        : reply->body);
  }
}

Result<Json> ApiClient::download(std::string_view name, const Json& with, int file,
                                 const std::function<Result<void>(std::size_t)>& admit) {
  while (true) {
    const std::uint64_t before = size_of_file(file);
    // One byte again, since an empty range is an error.
    const std::uint64_t from = before == 0 ? 0 : before - 1;
    ::lseek(file, static_cast<off_t>(from), SEEK_SET);
    Result<void> written;
    base::HttpExchange exchange;
    if (from > 0) exchange.headers.push_back(fmt::format("Range: bytes={}-", from));
    exchange.sink = [&](std::string_view bytes) {
      if (admit) written = admit(bytes.size());
      if (written && !base::write_all(file, bytes))
        written = base::system_error("write", "a download", errno);
      return written.has_value();
    };
    auto result = request(name, with, std::move(exchange));
    if (!written) return written.error();
    const bool may_resume = !result && result.error().code == ErrorCode::unreachable &&
                            size_of_file(file) > before && name != "job.archive";
    if (!may_resume) return result;
  }
}

Result<Json> ApiClient::follow_stream(std::string_view name, const Json& with,
                                      const std::function<void(const Json&)>& on_event) {
  std::string unread;
  std::optional<Result<Json>> last;
  base::HttpExchange exchange;
  exchange.sink = [&](std::string_view bytes) {
    unread += bytes;
    for (std::size_t end = 0; (end = unread.find("\n\n")) != std::string::npos;
         unread.erase(0, end + 2)) {
      const std::string_view event = std::string_view(unread).substr(0, end);
      const std::size_t data = event.find("\ndata: ");
      if (data == std::string_view::npos) continue;
      auto json = object_in(event.substr(data + 7));
      if (!json || event.starts_with("event: result")) {
        last = std::move(json);
      } else if (event.starts_with("event: error")) {
        last = error_in(*json);
      } else if (on_event) {
        on_event(*json);
      }
    }
    return true;
  };
  const auto done = request(name, with, std::move(exchange));
  if (last) return std::move(*last);
  if (!done) return done.error();
  status_ = 0;
  return make_error(ErrorCode::unreachable, "nexad closed the connection before responding");
}

Result<Json> ApiClient::all_pages(const Route& route, Json with) {
  base::HttpExchange exchange;
  exchange.may_repeat = route.method == "GET";
  const bool wants_all = !with.contains("limit");
  auto all = request(route.call, with, exchange);
  while (wants_all && all && all->contains("next_cursor")) {
    with["cursor"] = (*all)["next_cursor"];
    all->erase("next_cursor");
    auto page = request(route.call, with, exchange);
    if (!page) return page;
    for (auto& member : page->items()) {
      Json& known = (*all)[member.key()];
      if (known.is_array() && member.value().is_array()) {
        known.insert(known.end(), member.value().begin(), member.value().end());
      } else {
        known = std::move(member.value());
      }
    }
  }
  return all;
}

Result<Answer> ApiClient::call(std::string_view name, const Json& with,
                               const base::FileDescriptor& file,
                               const std::function<void(const Json&)>& on_event) {
  const Route* const route = route_of_call(name);
  Retry retry(name, knows_keys_);
  const bool only_reads =
      route != nullptr && (route->method == "GET" || route->reply == Route::Reply::stream);
  const bool may_repeat = !retry.key().empty() || (has_standby_ && only_reads);
  while (true) {
    const auto begun = std::chrono::steady_clock::now();
    key_ = retry.key();
    auto answer = attempt(route, name, with, file, on_event);
    key_.clear();
    if (answer && name == "hello")
      knows_keys_ = answer->result.value("idempotency_keys", Json()) == true;
    if (answer || !may_repeat || answer.error().code != ErrorCode::unreachable) return answer;
    // 502 and 504 are a proxy's words for a server that is down.
    const bool is_lost = status_ == 0 || status_ == 502 || status_ == 504;
    if (!is_lost && !Retry::is_in_progress(answer.error(), pointer_)) return answer;
    // The attempt has waited for a standby already.
    if (!http_->was_sent() && std::chrono::steady_clock::now() - begun > base::longest_takeover)
      return retry.has_waited() ? retry.given_up(answer.error()) : answer.error();
    if (!retry.waits(tick_)) return retry.given_up(answer.error());
  }
}

Result<Answer> ApiClient::attempt(const Route* route, std::string_view name, Json with,
                                  const base::FileDescriptor& file,
                                  const std::function<void(const Json&)>& on_event) {
  Answer answer;
  Result<Json> result = Json();
  if (route == nullptr || file.is_open()) {
    base::HttpExchange exchange;
    exchange.file = file.get();
    exchange.file_bytes = size_of_file(file.get());
    exchange.stall_seconds = 3600;  // nexad hashes and copies the whole file before it responds
    result = request(name, with, std::move(exchange));
  } else if (route->reply == Route::Reply::file) {
    auto made = base::make_unnamed_file();
    if (!made) return made.error();
    answer.descriptor = std::move(*made);
    result = download(name, with, answer.descriptor.get());
    ::lseek(answer.descriptor.get(), 0, SEEK_SET);
  } else if (route->reply == Route::Reply::stream) {
    result = follow_stream(name, with, on_event);
  } else {
    if (name == "job.list" && !with.contains("all")) with["all"] = false;
    result = all_pages(*route, std::move(with));
  }
  if (!result) return std::move(result).error();
  answer.result = std::move(*result);
  return answer;
}

}  // namespace nexa::protocol
