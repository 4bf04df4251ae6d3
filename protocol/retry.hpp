#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include "base/crypto/secrets.hpp"
#include "base/net/http_client.hpp"
#include "protocol/protocol.hpp"
#include "protocol/routes.hpp"

namespace nexa::protocol {

/// Repeats one call whose response was lost, for as long as a restart or a takeover may take.
class Retry {
 public:
  /// A call that may change something gets an idempotency key, if nexad knows those.
  Retry(std::string_view call, bool knows_keys) {
    if (!knows_keys) return;
    const Route* const route = route_of_call(call);
    if (route != nullptr && route->method != "GET" && route->reply != Route::Reply::stream)
      key_ = core::to_hex(base::random_digest()).substr(0, 32);
  }

  /// Empty if it has none.
  [[nodiscard]] const std::string& key() const { return key_; }
  [[nodiscard]] bool has_waited() const { return end_.has_value(); }

  /// Whether nexad is still executing an earlier attempt.
  static bool is_in_progress(const core::Error& error, std::string_view pointer) {
    return error.code == core::ErrorCode::unreachable && pointer.ends_with(idempotency_key);
  }

  /// Waits before the next attempt. False if the time is up, or if `tick` says so.
  bool waits(const std::function<bool()>& tick) {
    const auto now = std::chrono::steady_clock::now();
    if (!end_) end_ = now + base::longest_takeover;
    if (now > *end_ || (tick && !tick())) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
    return true;
  }

  /// The error with which a call ends that may have reached nexad.
  [[nodiscard]] core::Error given_up(core::Error error) const {
    if (!key_.empty())
      error.hint = "the request may have been executed; check before you repeat it";
    return error;
  }

 private:
  std::string key_;
  std::optional<std::chrono::steady_clock::time_point> end_;
};

}  // namespace nexa::protocol
