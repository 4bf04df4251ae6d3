// Bearer tokens for the HTTP API.

#include <algorithm>
#include <string>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/text/json_record.hpp"
#include "base/yaml/codec.hpp"
#include "daemon/api/calls.hpp"
#include "protocol/credentials.hpp"
#include "verify/attest/statement_names.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::int64_t seconds_per_day = 86'400;
constexpr std::ptrdiff_t most_tokens_of_user = 200;

Json token_json(const std::string& id, const TokenRecord& token, const EventSink& events) {
  const Calendar& calendar = events.cluster().calendar();
  const core::Time now = events.now();
  const core::Duration offset =
      token.created < calendar.doubted_since() ? calendar.confirmed_offset() : calendar.offset();
  Json json{{"id", id},
            {"user", token.user},
            {"scope", token_scope_names.at(static_cast<std::size_t>(token.scope))},
            {"label", token.label},
            {"state", token.revoked          ? "revoked"
                      : token.expires <= now ? "expired"
                      : token.is_suspended   ? "suspended"
                                             : "valid"},
            {"created_us", calendar.date_us(token.created)}};
  if (token.is_session) json["session"] = true;
  if (token.expires != core::never)
    json["expires_us"] = (token.expires + offset).time_since_epoch().count();
  return json;
}

/// False after an answer.
bool may_create(const Call& call, const TokenRecord& token) {
  const bool is_own = token.user == call.caller.user &&
                      (token.scope == TokenScope::read || token.scope == TokenScope::submit);
  if (!is_own && !demand_admin(call)) return false;
  if (token.scope == TokenScope::admin && !call.api.is_administrator(token.user)) {
    refuse(call, core::ErrorCode::refused, "'" + token.user + "' is not an administrator",
           "list the user under 'administrators' in the cluster file", "/user");
    return false;
  }
  const auto& tokens = call.events.cluster().tokens();
  const auto of_user = std::count_if(tokens.begin(), tokens.end(), [&](const auto& one) {
    return one.second.user == token.user && !one.second.is_session;
  });
  if (call.caller.is_admin || of_user < most_tokens_of_user) return true;
  refuse(call, core::ErrorCode::refused, "you already have 200 tokens",
         "expired and revoked tokens count for 30 more days");
  return false;
}

}  // namespace

void call_token_create(Call&& call) {
  TokenRecord token;
  token.user = token.by = call.caller.user;
  std::int64_t lifetime_s = 90 * seconds_per_day;
  const bool is_valid = read_params(call, [&](base::JsonRecord& json) {
    json.choice("scope", token.scope, token_scope_names);
    if (json.has("user")) json.field("user", token.user);
    json.require(token.user == token.by || base::is_name(token.user), "user",
                 "a name of up to 64 letters, digits, '.', '_' and '-'");
    if (json.has("label")) json.field("label", token.label);
    json.require(token.label.empty() || verify::is_short_text(token.label), "label",
                 "one line of at most 1024 bytes");
    if (json.has("expires_s")) json.field("expires_s", lifetime_s, 0, 36'500 * seconds_per_day);
  });
  if (!is_valid || !may_create(call, token)) return;
  if (lifetime_s != 0) token.expires = call.events.now() + core::seconds(lifetime_s);
  const protocol::Token made = protocol::new_token(call.api.fingerprint);
  token.hash = base::sha256(made.secret);
  if (!tell(call, TokenCreated{made.id, token})) return;
  Json result = token_json(made.id, call.events.cluster().tokens().at(made.id), call.events);
  result["token"] = to_text(made);
  if (!made.fingerprint.empty()) result["fingerprint"] = made.fingerprint;
  answer_with(call, std::move(result));
}

void call_token_list(Call&& call) {
  Json rows = Json::array();
  for (const auto& [id, token] : call.events.cluster().tokens()) {
    if (call.caller.is_admin || token.user == call.caller.user)
      rows.push_back(token_json(id, token, call.events));
  }
  answer_with(call, {{"tokens", std::move(rows)}});
}

void call_token_revoke(Call&& call) {
  const auto id = text_of(call, "token");
  if (!id) return;
  const Caller& caller = call.caller;
  const auto& tokens = call.events.cluster().tokens();
  const auto found = tokens.find(*id);
  if (found == tokens.end() || (!caller.is_admin && found->second.user != caller.user)) {
    return refuse(call, core::ErrorCode::not_found, "unknown token ID",
                  "'nexa token list' shows the IDs", "/token");
  }
  if (caller.is_over_http() && !caller.is_admin && *id != caller.token) {
    return refuse(call, core::ErrorCode::refused, "this token can only revoke itself");
  }
  if (!found->second.revoked && !tell(call, TokenRevoked{*id, caller.user})) return;
  answer_with(call, token_json(*id, found->second, call.events));
}

}  // namespace nexa::daemon
