#pragma once

#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "core/bytes/digest.hpp"
#include "daemon/api/call.hpp"

namespace nexa::daemon {

/// Executes a call with an idempotency key once, and gives each repetition the same answer.
///
/// The key is recorded before the call's first event, and the answer after its last, so both
/// survive a restart or a takeover together with the events. A call that changes nothing leaves
/// no record.
class RepeatedCalls {
 public:
  /// Takes the key out of `params`, and wraps `responder`. Without a user, the key is ignored.
  /// False if the call has been answered.
  bool admit(EventSink& events, const std::string& user, std::string_view name,
             nlohmann::ordered_json& params, std::shared_ptr<Responder>& responder);

 private:
  class RecordingResponder;

  /// Shared with the responders, which may outlive this.
  std::shared_ptr<std::set<core::Digest>> in_progress_ = std::make_shared<std::set<core::Digest>>();
};

}  // namespace nexa::daemon
