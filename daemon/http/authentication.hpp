#pragma once

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "daemon/api/api.hpp"

namespace nexa::daemon {

/// Who sends this `Authorization` header. `body` is parsed into `params` only for a known token or
/// node. Errors: `refused`; `corrupt` for a body that is not a JSON object.
core::Result<Caller> authenticate(const Api& api, const Cluster& cluster, core::Time now,
                                  std::string_view header, std::string_view call,
                                  std::string_view body, nlohmann::ordered_json& params);
/// Errors: `corrupt` for a body that is not a JSON object.
core::Result<void> parse_params(std::string_view body, nlohmann::ordered_json& params);
/// Whether the token or key of an authenticated caller is still good. Errors: `refused`.
core::Result<void> check_credentials(const Api& api, const Cluster& cluster, core::Time now,
                                     const Caller& caller);

/// A token bucket for each identity, which holds the requests of two seconds.
class RateLimits {
 public:
  explicit RateLimits(std::uint32_t per_second)
      : interval_(core::Duration{core::seconds(1)} / per_second) {}

  bool allows(const std::string& identity, core::Time now, int cost = 1) {
    core::Time& full_at = full_at_[identity];
    if (full_at - now >= core::seconds(2)) return false;
    full_at = std::max(full_at, now) + interval_ * cost;
    return true;
  }
  void forget_idle(core::Time now) {
    std::erase_if(full_at_, [&](const auto& bucket) { return bucket.second <= now; });
  }

 private:
  core::Duration interval_;
  std::map<std::string, core::Time> full_at_;
};

}  // namespace nexa::daemon
