#include "daemon/state/tokens.hpp"

#include <algorithm>

namespace nexa::daemon {

using core::ErrorCode;
using core::make_error;
using core::Result;

Result<void> Tokens::apply(const TokenCreated& fact, core::Time now) {
  std::erase_if(by_id, [&](const auto& known) { return known.second.is_forgotten(now); });
  const auto [token, is_new] = by_id.emplace(fact.id, fact.token);
  if (!is_new) return make_error(ErrorCode::conflict, "the token ID is in use", "try again");
  token->second.created = now;
  return {};
}

Result<void> Tokens::apply(const TokenRevoked& fact, core::Time now) {
  if (!by_id.contains(fact.id)) return make_error(ErrorCode::not_found, "unknown token");
  for (auto& [id, record] : by_id) {
    if (id != fact.id && record.parent != fact.id) continue;
    record.revoked = true;
    record.expires = std::min(record.expires, now);
  }
  return {};
}

void Tokens::end_sessions(core::Time now) {
  for (auto& [id, record] : by_id) {
    if (record.is_session) record.expires = std::min(record.expires, now);
  }
}

void Tokens::set_suspended(bool is_suspended) {
  for (auto& [id, record] : by_id) record.is_suspended = is_suspended;
}

void Tokens::add_missed_time(core::Time before, core::Duration missed) {
  for (auto& [id, record] : by_id) {
    // A session may have been ended on purpose, so none comes back.
    const bool stays = record.expires == core::never || record.revoked ||
                       (record.is_session && missed < core::Duration{});
    if (record.created < before && !stays) record.expires -= missed;
  }
}

}  // namespace nexa::daemon
