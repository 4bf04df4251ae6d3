// Signing in to the dashboard. A session is a token in a cookie; see docs/admin/http-api.md.

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "base/text/json_record.hpp"
#include "base/yaml/codec.hpp"
#include "daemon/api/calls.hpp"
#include "protocol/credentials.hpp"

namespace nexa::daemon {
namespace {

constexpr core::Duration session_lifetime = core::seconds(std::int64_t{7} * 86'400);
constexpr std::ptrdiff_t most_sessions = 200;

/// With the caller's own rights.
TokenRecord session_of(const Caller& caller) {
  TokenRecord session;
  session.user = session.by = caller.user;
  session.scope = caller.is_over_http() || caller.is_admin ? caller.scope : TokenScope::submit;
  session.label = "dashboard";
  session.is_session = true;
  session.parent = caller.token;
  return session;
}

/// Each token has its own limit, so that a leaked one cannot lock its user out. False after an
/// answer.
bool has_room_for(const Call& call, const TokenRecord& session) {
  const auto& tokens = call.events.cluster().tokens();
  const auto count = std::count_if(tokens.begin(), tokens.end(), [&](const auto& one) {
    return one.second.is_session && one.second.user == session.user &&
           one.second.parent == session.parent && !one.second.is_forgotten(call.events.now());
  });
  if (count < most_sessions) return true;
  refuse(call, core::ErrorCode::refused, "you already have 200 sessions",
         "a session counts until a day after its end; 'nexa token list' shows them");
  return false;
}

}  // namespace

void call_session_link(Call&& call) {
  if (call.api.url.empty()) {
    return refuse(call, core::ErrorCode::unsupported, "this nexad does not serve the dashboard",
                  "an administrator can start it with 'nexad --listen HOST:PORT'");
  }
  if (call.caller.is_session) {
    return refuse(call, core::ErrorCode::refused, "a session cannot start another one",
                  "run 'nexa dashboard'");
  }
  TokenRecord session = session_of(call.caller);
  const bool is_valid = read_params(call, [&](base::JsonRecord& json) {
    if (!json.has("user")) return;
    json.field("user", session.user);
    json.require(session.user == session.by || base::is_name(session.user), "user",
                 "a name of up to 64 letters, digits, '.', '_' and '-'");
  });
  if (!is_valid) return;
  if (session.user != session.by) {
    if (!demand_admin(call)) return;
    session.scope = TokenScope::submit;
  }
  const core::Time now = call.events.now();
  answer_with(
      call, {{"user", session.user},
             {"url", call.api.url},
             {"self_signed", !call.api.fingerprint.empty()},
             {"expires_us", call.events.cluster().calendar().date_us(now + SignInCodes::lifetime)},
             {"code", call.api.sign_in_codes.add(session, now)}});
}

void call_session_open(Call&& call) {
  const auto code = text_of(call, "code");
  if (!code) return;
  const core::Time now = call.events.now();
  std::optional<TokenRecord> session = call.api.sign_in_codes.take(*code, now);
  if (session) session->expires = now + session_lifetime;
  if (session && !session->parent.empty()) {
    const auto& tokens = call.events.cluster().tokens();
    const auto parent = tokens.find(session->parent);
    session->expires =
        std::min(session->expires, parent == tokens.end() ? now : parent->second.expires);
  }
  if (!session || session->expires <= now) {
    return refuse(call, core::ErrorCode::refused, "this sign-in link has expired or was used",
                  "'nexa dashboard' prints a new one");
  }
  if (!has_room_for(call, *session)) return;
  const std::string csrf = core::to_hex(base::random_digest());
  protocol::Token token = protocol::new_token({});
  token.secret = protocol::secret_of_csrf(csrf);
  session->hash = base::sha256(token.secret);
  if (!tell(call, TokenCreated{token.id, *session})) return;
  answer_with(call, {{"csrf", csrf},
                     {"expires_s", (session->expires - now) / core::seconds(1) + 1},
                     {"cookie", to_text(token)}});
}

void call_session_close(Call&& call) {
  if (call.caller.is_session && !tell(call, TokenRevoked{call.caller.token, call.caller.user}))
    return;
  answer_with(call, {{"closed", call.caller.is_session}});
}

}  // namespace nexa::daemon
