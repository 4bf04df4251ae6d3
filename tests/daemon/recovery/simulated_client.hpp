#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "tests/daemon/recovery/simulated_nexad.hpp"

namespace nexa::daemon::recovery {

/// Keeps the outcome of a call.
struct KeptOutcome final : Responder {
  void send_event(const nlohmann::ordered_json& /*event*/) override {}
  void answer(CallOutcome given) override { outcome = std::move(given); }
  [[nodiscard]] bool is_connected() const override { return true; }

  std::optional<CallOutcome> outcome;
};

/// Transfers one credit, with the payee's name as the idempotency key. False if nexad refuses.
inline bool transfer_once(SimulatedNexad& nexad, const std::string& payee) {
  const auto kept = std::make_shared<KeptOutcome>();
  std::shared_ptr<Responder> responder = kept;
  nlohmann::ordered_json params{{"to", payee}, {protocol::idempotency_key, payee}};
  if (nexad.calls.admit(*nexad.events, "u0", "credit.transfer", params, responder)) {
    responder->before_change();
    if (!nexad.events->tell(CreditTransferred{"u0", payee, core::Credits::whole(1)})) return false;
    responder->answer(CallAnswer{params, {}});
  }
  const auto* const answer = std::get_if<CallAnswer>(&kept->outcome.value());
  return answer != nullptr && answer->result == params;
}

}  // namespace nexa::daemon::recovery
