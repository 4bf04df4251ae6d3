// Feeds bytes to what the HTTP front does with a request before it calls nexad. Beyond memory
// safety it checks that the outcome does not depend on how the bytes arrive, and that each call is
// one line.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "daemon/http/browser_requests.hpp"
#include "daemon/http/job_request.hpp"
#include "daemon/http/request_parser.hpp"
#include "daemon/http/routing.hpp"
#include "protocol/credentials.hpp"

namespace {

using namespace nexa;

void require(bool condition) {
  if (!condition) std::abort();
}

/// Whether it is a whole request.
bool parse(daemon::RequestParser& parser, std::string_view bytes, std::size_t piece,
           std::string& body) {
  std::string input;
  for (; !bytes.empty() && !parser.is_done(); bytes.remove_prefix(std::min(piece, bytes.size()))) {
    input += bytes.substr(0, piece);
    for (int part = 0; part < 2; ++part) {
      if (parser.feed(input, [&](std::string_view more) { body += more; })) return false;
    }
  }
  return parser.is_done();
}

void make_call(const daemon::RequestHead& head, const std::string& body) {
  auto routed = daemon::route_request(head.method, head.target);
  auto* const request = std::get_if<daemon::RoutedRequest>(&routed);
  if (request == nullptr)
    return require(!daemon::compact_text(to_json(std::get<daemon::Problem>(routed))).empty());
  if (request->route->body == protocol::Route::Body::json && add_json_body(*request, body)) return;
  if (request->route->body == protocol::Route::Body::job) {
    const auto job =
        daemon::read_job_request(head.header("content-type"), body, [](const std::string&) {
          return formats::PinnedImage{"docker://a@sha256:" + std::string(64, '0'), {"sh"}};
        });
    if (const auto* const read = std::get_if<daemon::JobRequest>(&job))
      request->params["description"] = read->description;
  }
  const std::string who = daemon::authorization_of(head);
  static_cast<void>(daemon::parse_session_authorization(who));
  std::string line =
      daemon::link_line({.id = 1, .name = request->route->call, .who = who}, request->params);
  require(line.find('\n') == line.size() - 1 && daemon::take_link_head(line).has_value());
  static_cast<void>(protocol::parse_node_authorization(who));
  static_cast<void>(protocol::parse_token(std::string_view(who).substr(who.find(' ') + 1)));
  const auto range = daemon::parse_range(head.header("range"), 1000);
  require(!range || (range->first <= 1000 && range->count <= 1000 - range->first));
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer calls it by this name.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(data, data + size);
  daemon::RequestParser at_once;
  daemon::RequestParser in_pieces;
  std::string body;
  std::string same_body;
  const bool is_whole = parse(at_once, bytes, size, body);
  if (parse(in_pieces, bytes, 61, same_body) && is_whole) require(body == same_body);
  if (is_whole) make_call(at_once.head(), body);
  return 0;
}
