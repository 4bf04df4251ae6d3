#pragma once

#include <map>
#include <string>

#include "core/result.hpp"
#include "daemon/state/cluster_fact.hpp"
#include "daemon/state/token_record.hpp"

namespace nexa::daemon {

/// The tokens of the HTTP API, and the sessions of the dashboard.
struct Tokens {
  core::Result<void> apply(const TokenCreated& fact, core::Time now);
  /// Also ends the sessions that were started with the token.
  core::Result<void> apply(const TokenRevoked& fact, core::Time now);
  void end_sessions(core::Time now);
  void set_suspended(bool is_suspended);
  /// See `ClockSet::missed`.
  void add_missed_time(core::Time before, core::Duration missed);

  std::map<std::string, TokenRecord> by_id;
};

}  // namespace nexa::daemon
