#include "daemon/http/authentication.hpp"

#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/text/base64.hpp"
#include "base/text/strict_json.hpp"
#include "daemon/http/browser_requests.hpp"
#include "protocol/credentials.hpp"
#include "protocol/routes.hpp"

namespace nexa::daemon {
namespace {

constexpr const char* confirmation_hint =
    "ask an administrator to run 'nexa cluster restore --confirm'";

core::Error unauthenticated(std::string message,
                            std::string hint = "'nexa token create' makes a new token") {
  return core::make_error(core::ErrorCode::refused, std::move(message), std::move(hint));
}

/// The key was checked when it was registered; `NoteKey::parse` would do that again, at the cost of
/// a signature.
base::PublicKey key_in_note(const std::string& text) {
  const auto bytes = base::from_base64(std::string_view(text).substr(text.size() - 44)).value();
  base::PublicKey key;
  std::copy(bytes.begin() + 1, bytes.end(), key.bytes.begin());
  return key;
}

}  // namespace

core::Result<void> parse_params(std::string_view body, nlohmann::ordered_json& params) {
  auto json = base::parse_strict_json(body, "the request", {.depth = 40, .values = 2'000'000});
  if (!json || !json->is_object())
    return core::make_error(core::ErrorCode::corrupt, "invalid parameters");
  params = std::move(*json);
  return {};
}

core::Result<void> check_credentials(const Api& api, const Cluster& cluster, core::Time now,
                                     const Caller& caller) {
  if (caller.agent) {
    const NodeRecord& node = cluster.nodes()[caller.agent->value];
    if (node.removed)
      return unauthenticated("the node's key was revoked", "join again with a new key");
    if (!node.agent->is_suspended) return {};
    // No refusal, which would make the agent exit.
    return core::make_error(core::ErrorCode::unreachable,
                            "the agent is suspended, because nexad was restored from a backup",
                            confirmation_hint);
  }
  const auto token = cluster.tokens().find(caller.token);
  if (token != cluster.tokens().end() && token->second.revoked)
    return unauthenticated("the token was revoked");
  if (token == cluster.tokens().end() || token->second.expires <= now)
    return unauthenticated("the token has expired");
  if (token->second.is_suspended) {
    return unauthenticated("the token is suspended, because nexad was restored from a backup",
                           confirmation_hint);
  }
  if (caller.is_admin && !api.is_administrator(caller.user)) {
    return unauthenticated("the token's user is no longer an administrator");
  }
  if (caller.is_session && token->second.by != caller.user &&
      !api.is_administrator(token->second.by))
    return unauthenticated("the session came from a user who is no longer an administrator");
  return {};
}

core::Result<Caller> authenticate(const Api& api, const Cluster& cluster, core::Time now,
                                  std::string_view header, std::string_view call,
                                  std::string_view body, nlohmann::ordered_json& params) {
  Caller caller;
  if (const auto signature = protocol::parse_node_authorization(header)) {
    const NodeRecord* const node = cluster.find_node(signature->node);
    const auto invalid = unauthenticated("the node's signature is not valid", "join again");
    if (node == nullptr || !node->agent) return invalid;
    if (auto parsed = parse_params(body, params); !parsed) return parsed.error();
    const std::string message = protocol::signed_request(cluster.setup().name, call, params);
    if (!base::verify(key_in_note(node->enrolled_key), core::bytes_of(message),
                      signature->signature))
      return invalid;
    caller.agent = node->id;
    caller.scope = TokenScope::read;
  } else {
    const bool is_bearer = header.starts_with("Bearer ");
    const auto session = parse_session_authorization(header);
    if (!is_bearer && !session) {
      return unauthenticated("the request has no token",
                             "send the header 'Authorization: Bearer TOKEN'");
    }
    const auto token =
        protocol::parse_token(session ? session->cookie : header.substr(header.find(' ') + 1));
    const auto known = token ? cluster.tokens().find(token->id) : cluster.tokens().end();
    // Comparing hashes tells nothing about the secret, however long it takes.
    if (known == cluster.tokens().end() || known->second.hash != base::sha256(token->secret) ||
        known->second.is_session != session.has_value()) {
      return unauthenticated("the token is not valid");
    }
    const protocol::Route* const route = protocol::route_of_call(call);
    if (session && (route == nullptr || route->method != "GET") &&
        protocol::secret_of_csrf(session->csrf) != token->secret) {
      return unauthenticated("the request lacks the session's CSRF token", "sign in again");
    }
    caller.is_session = session.has_value();
    caller.is_from_socket = session && known->second.parent.empty();
    if (auto parsed = parse_params(body, params); !parsed) return parsed.error();
    caller.user = known->second.user;
    caller.token = token->id;
    caller.scope = known->second.scope;
    caller.is_admin = caller.scope == TokenScope::admin;
  }
  if (auto valid = check_credentials(api, cluster, now, caller); !valid) return valid.error();
  return caller;
}

}  // namespace nexa::daemon
