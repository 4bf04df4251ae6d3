// How the front turns requests into calls, and what nexad says into responses.

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "base/crypto/sha256.hpp"
#include "base/metrics/metric_sheet.hpp"
#include "base/text/values.hpp"
#include "daemon/http/browser_requests.hpp"
#include "daemon/http/http_front.hpp"
#include "protocol/node_stream.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;
using Kind = LinkHead::Kind;
using protocol::Route;

constexpr std::uint64_t most_json_bytes = std::uint64_t{1} << 20;
/// Smaller ones need no reservation.
constexpr std::uint64_t small_body_bytes = std::uint64_t{16} << 10;
constexpr const char* json_type = "Content-Type: application/json\r\n";
constexpr const char* retry_soon = "Retry-After: 1\r\n";

/// A response to GET has an ETag, so that a client that polls need not download it again.
void respond_with_etag(HttpConnection& connection, int status, std::string_view body,
                       std::string headers = json_type) {
  headers += "Cache-Control: private, no-cache\r\n";
  if (connection.head().method == "GET" || connection.head().method == "HEAD") {
    const std::string tag = '"' + core::to_hex(base::sha256(body)).substr(0, 32) + '"';
    headers += "ETag: " + tag + "\r\n";
    if (connection.head().header("if-none-match").find(tag) != std::string_view::npos) {
      return connection.respond(304, headers, {});
    }
  }
  connection.respond(status, headers, body);
}

/// Users' files must never be shown as pages of this origin.
void respond_with_download(HttpConnection& connection, protocol::Line line) {
  struct stat status {};
  ::fstat(line.descriptor.get(), &status);
  const auto size = static_cast<std::uint64_t>(status.st_size);
  std::string headers = fmt::format(
      "Content-Type: application/octet-stream\r\nContent-Disposition: attachment\r\n"
      "Cache-Control: no-store\r\nAccept-Ranges: bytes\r\n{}: {}\r\n",
      protocol::result_header, Json::parse(line.text).dump(-1, ' ', true));
  const auto range = parse_range(connection.head().header("range"), size);
  if (!range)
    return connection.respond_with_file(200, headers, std::move(line.descriptor), 0, size);
  if (range->count == 0) {
    return connection.respond(make_problem(416, "the range lies outside the file"),
                              fmt::format("Content-Range: bytes */{}\r\n", size));
  }
  headers += fmt::format("Content-Range: bytes {}-{}/{}\r\n", range->first,
                         range->first + range->count - 1, size);
  connection.respond_with_file(206, headers, std::move(line.descriptor), range->first,
                               range->count);
}

std::optional<Problem> objection_to_link(const RequestHead& head, const std::string& peer,
                                         const HttpOptions& options) {
  if (head.header("upgrade") != protocol::link_upgrade) {
    return make_problem(426,
                        fmt::format("this route requires 'Upgrade: {}'", protocol::link_upgrade));
  }
  for (const std::string& network : options.link_networks) {
    if (is_in_network(peer, network).value_or(false)) return std::nullopt;
  }
  return make_problem(403, "the node link is closed to the address " + peer,
                      "name its network, and all others in use, with 'nexad --link-network'");
}

/// Whoever has a token must not be able to make this machine connect to its private network.
formats::ImageLookup guarded_lookup(std::vector<std::string> allowed) {
  return [allowed =
              std::move(allowed)](const std::string& image) -> core::Result<formats::PinnedImage> {
    const std::string registry = formats::registry_of(image);
    if (std::find(allowed.begin(), allowed.end(), registry) == allowed.end() &&
        formats::is_private_registry(registry)) {
      return core::make_error(core::ErrorCode::refused,
                              "the registry '" + registry + "' is in a private network",
                              "an administrator can allow it with 'nexad --private-registry'");
    }
    return formats::look_up_image(image, true);
  };
}

}  // namespace

// --- requests

void HttpFront::call(Client& client, Step step, Kind kind, const std::string& name,
                     const Json& params, base::FileDescriptor file) {
  const LinkHead head{.kind = kind,
                      .id = ++last_number_,
                      .name = name,
                      .who = authorization_of(client.connection->head()),
                      .peer = client.peer};
  if (!link_.send(link_line(head, params), std::move(file))) {
    return client.connection->respond(make_problem(503, "nexad is overloaded"), retry_soon);
  }
  client.exchange.step = step;
  client.exchange.call = head.id;
  client_of_call_[head.id] = client.number;
}

void HttpFront::read_into_memory(Client& client, std::uint64_t most_bytes) {
  const RequestHead& head = client.connection->head();
  const bool is_chunked = !head.header("transfer-encoding").empty();
  const std::uint64_t bytes = is_chunked ? most_bytes : head.length.value_or(0);
  client.exchange.step = Step::body;
  if (bytes > small_body_bytes && bytes <= most_bytes) {
    client.exchange.reservation = bodies_.reserve(client.is_known ? client.identity : "", bytes);
    if (!client.exchange.reservation) {
      return client.connection->respond(
          make_problem(503, "nexad is receiving too many large requests"), retry_soon);
    }
  }
  client.connection->read_body(most_bytes);
}

void HttpFront::on_head(Client& client) {
  count_response(client);
  end_exchange(client);
  HttpConnection& connection = *client.connection;
  const RequestHead& head = connection.head();
  if (!client.refusal.empty()) {
    connection.close_after_response();
    return connection.respond(make_problem(503, client.refusal), retry_soon);
  }
  if (options_.is_link_only && head.target != "/api/v1/link") {
    return connection.respond(make_problem(404, "this port serves only the node link",
                                           "the HTTP API is at the address of 'nexad --listen'"));
  }
  if ((head.method == "GET" || head.method == "HEAD") &&
      (head.target == "/" || head.target.starts_with("/?")))
    return respond_with_etag(connection, 200, dashboard_page(), dashboard_headers());
  auto routed = route_request(head.method == "HEAD" ? "GET" : head.method, head.target);
  if (const auto* const problem = std::get_if<Problem>(&routed)) {
    return connection.respond(
        *problem, problem->status == 405 ? "Allow: " + methods_of(head.target) + "\r\n" : "");
  }
  RoutedRequest& request = client.exchange.request = std::get<RoutedRequest>(std::move(routed));
  const Route& route = *request.route;
  if (const std::string_view key = head.header("idempotency-key"); !key.empty())
    request.params[protocol::idempotency_key] = key;
  if (route.call == "openapi") {
    static const std::string document = compact_text(protocol::openapi_document());
    return respond_with_etag(connection, 200, document);
  }
  if (route.call == "link.open") {
    if (const auto problem = objection_to_link(head, client.peer, options_))
      return connection.respond(*problem);
  }
  if (route.call == "session.open") {
    if (const auto problem = objection_to_sign_in(head)) return connection.respond(*problem);
    // Its body is parsed by nexad without credentials.
    return read_into_memory(client, 256);
  }
  if (route.body == Route::Body::job || route.body == Route::Body::file) {
    return call(client, Step::permission, Kind::call_without_body, route.call, request.params);
  }
  read_into_memory(client, route.body == Route::Body::json ? most_json_bytes : small_body_bytes);
}

void HttpFront::on_permission(Client& client, protocol::Line line) {
  Exchange& exchange = client.exchange;
  if (exchange.request.route->body == Route::Body::job) {
    const bool has_inputs = is_multipart(client.connection->head().header("content-type"));
    return read_into_memory(client, has_inputs ? most_multipart_bytes : most_job_bytes);
  }
  exchange.step = Step::body;
  exchange.body_file = std::move(line.descriptor);
  client.connection->read_body(Json::parse(line.text).value("room", std::uint64_t{0}),
                               exchange.body_file.get());
}

void HttpFront::on_body(Client& client) {
  Exchange& exchange = client.exchange;
  const Route& route = *exchange.request.route;
  if (route.body == Route::Body::job) return decode_job(client);
  if (route.body == Route::Body::file) {
    ::lseek(exchange.body_file.get(), 0, SEEK_SET);
    return call(client, Step::result, Kind::further_call, route.call, exchange.request.params,
                std::move(exchange.body_file));
  }
  if (route.body == Route::Body::json) {
    if (const auto problem = add_json_body(exchange.request, client.connection->body())) {
      return client.connection->respond(*problem);
    }
  }
  call(client, Step::result, Kind::call, route.call, exchange.request.params);
}

void HttpFront::decode_job(Client& client) {
  Exchange& exchange = client.exchange;
  exchange.step = Step::decoding;
  exchange.job_body = std::make_shared<const std::string>(std::move(client.connection->body()));
  const auto read = std::make_shared<std::variant<JobRequest, Problem>>();
  workers_->run(
      [read, body = exchange.job_body, is_job = exchange.request.route->call == "job.submit",
       type = std::string(client.connection->head().header("content-type")),
       images = guarded_lookup(options_.private_registries)] {
        *read = is_job ? read_job_request(type, *body, images) : read_workflow_body(*body, images);
      },
      // The memory stays reserved even if the client goes away.
      [this, read, reservation = exchange.reservation, number = client.number] {
        const auto found = clients_.find(number);
        if (found == clients_.end()) return;
        Client& same = *found->second;
        if (const auto* const problem = std::get_if<Problem>(read.get()))
          return same.connection->respond(*problem);
        same.exchange.job = std::get<JobRequest>(std::move(*read));
        continue_job(same);
      });
}

void HttpFront::continue_job(Client& client) {
  JobRequest& job = client.exchange.job;
  Json& params = client.exchange.request.params;
  if (job.uploads.empty() || params.value("dry_run", false)) {
    params["description"] = std::move(job.description);
    return call(client, Step::result, Kind::further_call, client.exchange.request.route->call,
                params);
  }
  base::FileDescriptor file(::memfd_create("input", MFD_CLOEXEC));
  if (!file.is_open() || !base::write_all(file.get(), job.uploads.back()) ||
      ::lseek(file.get(), 0, SEEK_SET) != 0) {
    return client.connection->respond(make_problem(503, "nexad is out of memory"), retry_soon);
  }
  job.uploads.pop_back();
  call(client, Step::input, Kind::further_call, "input.put", Json::object(), std::move(file));
}

// --- what nexad says

std::string HttpFront::own_metrics() const {
  base::MetricSheet sheet;
  for (const auto& [kind, count] : responses_) {
    sheet.add("http_responses_total", "HTTP responses by call and status.",
              static_cast<double>(count),
              {{"call", kind.first}, {"status", std::to_string(kind.second)}});
  }
  sheet.add("http_connections", "Open HTTP connections.", static_cast<double>(clients_.size()));
  sheet.add("http_connections_limit", "The most HTTP connections.", options_.max_connections);
  sheet.add("event_followers", "Clients of the event stream.",
            static_cast<double>(followers_.size()));
  return sheet.text();
}

void HttpFront::on_result(Client& client, protocol::Line line) {
  HttpConnection& connection = *client.connection;
  if (client.exchange.step == Step::permission) return on_permission(client, std::move(line));
  if (client.exchange.step == Step::input) return continue_job(client);
  const RoutedRequest& request = client.exchange.request;
  if (request.route->call == "link.open")
    return connection.begin_tunnel(protocol::link_upgrade, std::move(line.descriptor));
  if (request.route->call == "session.open" || request.route->call == "session.close") {
    Json result = Json::parse(line.text);
    const std::string cookie = take_cookie_header(connection.head(), result);
    return respond_with_etag(connection, request.route->status, compact_text(result) + '\n',
                             json_type + cookie);
  }
  switch (request.route->reply) {
    case Route::Reply::json: {
      const bool is_dry_run =
          request.route->body == Route::Body::job && request.params.value("dry_run", false);
      return respond_with_etag(connection, is_dry_run ? 200 : request.route->status,
                               line.text += '\n');
    }
    case Route::Reply::file:
      return respond_with_download(connection, std::move(line));
    case Route::Reply::text:
      return connection.respond(200, "Content-Type: text/plain; version=0.0.4; charset=utf-8\r\n",
                                Json::parse(line.text).value("text", "") + own_metrics());
    case Route::Reply::stream:
      if (!connection.is_streaming()) connection.begin_stream();
      connection.write("event: result\ndata: " + line.text + "\n\n");
      return connection.end_stream();
  }
}

void HttpFront::on_event(Client& client, const std::string& body) {
  HttpConnection& connection = *client.connection;
  if (!connection.is_streaming()) connection.begin_stream();
  if (client.exchange.request.route->call != "event.follow")
    return connection.write("event: progress\ndata: " + body + "\n\n");
  const Json reader = Json::parse(body);
  const std::string_view given = connection.head().header("last-event-id");
  const std::uint64_t last =
      given.empty() ? events_.last()
                    : static_cast<std::uint64_t>(base::parse_integer(given).value_or(0));
  client.exchange.follower = {reader.value("user", ""), reader.value("admin", false), last};
  followers_.insert(client.number);
  // So that a client that has seen no event yet can resume too.
  if (given.empty()) connection.write(EventRing::text_of(last, "ready", "{}"));
}

void HttpFront::on_problem(Client& client, int status, const std::string& body) {
  HttpConnection& connection = *client.connection;
  if (connection.is_streaming()) {
    connection.write("event: error\ndata: " + body + "\n\n");
    return connection.end_stream();
  }
  std::string headers = "Content-Type: application/problem+json\r\n";
  if (status == 401) headers += "WWW-Authenticate: Bearer\r\n";
  if (status == 429 || status == 503) headers += retry_soon;
  connection.respond(status, headers, body + '\n');
}

core::Result<void> HttpFront::read_link() {
  const bool is_open = link_.has_next() || link_.feed().value_or(false);
  bool has_events = false;
  while (auto line = link_.next()) {
    const auto head = take_link_head(line->text);
    if (!head) return head.error();
    if (head->kind == Kind::broadcast) {
      events_.add(head->id, head->name, head->who, line->text);
      has_events = true;
      continue;
    }
    const auto found = client_of_call_.find(head->id);
    if (found == client_of_call_.end()) continue;
    Client& client = *clients_.at(found->second);
    identify(client, head->who);
    if (head->kind == Kind::event) {
      on_event(client, line->text);
      continue;
    }
    client_of_call_.erase(found);
    if (head->kind == Kind::problem) {
      on_problem(client, head->status, line->text);
    } else {
      on_result(client, std::move(*line));
    }
  }
  if (has_events) awake_.insert(followers_.begin(), followers_.end());
  if (is_open) return {};
  return core::make_error(core::ErrorCode::unreachable, "nexad has ended");
}

}  // namespace nexa::daemon
