#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "daemon/http/request_parser.hpp"

// What the front does for browsers: the dashboard's page, and the cookie of a session.

namespace nexa::daemon {

/// The dashboard, as one HTML file.
std::string_view dashboard_page();
/// Its response headers, with its content security policy.
std::string dashboard_headers();

/// What the front passes on as a request's credentials: the `Authorization` header, or else
/// `Session COOKIE CSRF_TOKEN`.
std::string authorization_of(const RequestHead& head);

struct SessionAuthorization {
  std::string_view cookie;
  std::string_view csrf;
};
std::optional<SessionAuthorization> parse_session_authorization(std::string_view text);

/// Refuses a sign-in that a page of another origin could have sent.
std::optional<Problem> objection_to_sign_in(const RequestHead& head);
/// Moves `cookie` from the result of a call into a `Set-Cookie` header. Without that member, the
/// header deletes the cookie.
std::string take_cookie_header(const RequestHead& head, nlohmann::ordered_json& result);

}  // namespace nexa::daemon
