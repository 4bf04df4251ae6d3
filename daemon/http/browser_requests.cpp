#include "daemon/http/browser_requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

namespace nexa::daemon {
extern const std::string_view dashboard_html;
}

namespace nexa::daemon {
namespace {

constexpr std::string_view session_scheme = "Session ";

/// Browsers share cookies between the ports of a host, so each port gets a name of its own.
std::string cookie_name(const RequestHead& head) {
  const std::string_view host = head.header("host");
  const std::size_t last = host.find_last_not_of("0123456789");
  const bool has_port = last != std::string_view::npos && host[last] == ':';
  return "nexa_session" + (has_port ? '_' + std::string(host.substr(last + 1)) : "");
}

}  // namespace

std::string_view dashboard_page() {
  return dashboard_html;
}

std::string dashboard_headers() {
  // The page states the hashes of its script and style. Only a header can forbid frames.
  constexpr std::string_view marker = R"("Content-Security-Policy" content=")";
  const std::string_view rest =
      dashboard_page().substr(dashboard_page().find(marker) + marker.size());
  return fmt::format(
      "Content-Type: text/html; charset=utf-8\r\nReferrer-Policy: same-origin\r\n"
      "Content-Security-Policy: {}; frame-ancestors 'none'\r\n",
      rest.substr(0, rest.find('"')));
}

std::string authorization_of(const RequestHead& head) {
  const std::string_view given = head.header("authorization");
  // A proxy's own login leaves its header in the request.
  if (!given.empty() && !given.starts_with("Basic ")) return std::string(given);
  const std::string wanted = cookie_name(head) + '=';
  for (std::string_view rest = head.header("cookie"); !rest.empty();) {
    const std::string_view cookie = rest.substr(0, rest.find_first_of("; "));
    rest.remove_prefix(std::min(cookie.size() + 1, rest.size()));
    if (cookie.starts_with(wanted)) {
      return fmt::format("{}{} {}", session_scheme, cookie.substr(wanted.size()),
                         head.header("nexa-csrf"));
    }
  }
  return {};
}

std::optional<SessionAuthorization> parse_session_authorization(std::string_view text) {
  if (!text.starts_with(session_scheme)) return std::nullopt;
  text.remove_prefix(session_scheme.size());
  const std::string_view cookie = text.substr(0, text.find(' '));
  return SessionAuthorization{cookie, text.substr(std::min(cookie.size() + 1, text.size()))};
}

std::optional<Problem> objection_to_sign_in(const RequestHead& head) {
  // Another origin can send this type only after a preflight request, which nexad refuses.
  if (head.header("content-type").starts_with("application/json")) return std::nullopt;
  return make_problem(415, "this route requires 'Content-Type: application/json'");
}

std::string take_cookie_header(const RequestHead& head, nlohmann::ordered_json& result) {
  const std::string value = result.value("cookie", "");
  result.erase("cookie");
  // The origin is right also behind a proxy that ends TLS. Without a path, the cookie is for the
  // directory of this route, wherever a proxy has put it.
  return fmt::format("Set-Cookie: {}={}; Max-Age={}; HttpOnly; SameSite=Strict{}\r\n",
                     cookie_name(head), value, result.value("expires_s", std::int64_t{0}),
                     head.header("origin").starts_with("https:") ? "; Secure" : "");
}

}  // namespace nexa::daemon
