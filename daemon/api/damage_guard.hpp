#pragma once

#include <memory>
#include <optional>
#include <utility>

#include "daemon/api/call.hpp"
#include "daemon/store/damage_log.hpp"

namespace nexa::daemon {

/// `Cluster::find` has no way to report a damaged record, so a handler would take it for absent,
/// and answer "not found" or leave a task out of an array. This replaces every such answer by the
/// error.
class DamageGuard final : public Responder {
 public:
  DamageGuard(std::shared_ptr<Responder> client, DamageLog& damage)
      : client_(std::move(client)), damage_(damage) {
    damage_.unreadable_record.reset();
  }

  /// After the handler has returned, since it may answer later.
  void remember_damage() {
    if (!error_) error_ = damage_.unreadable_record;
  }

  void send_event(const nlohmann::ordered_json& event) override { client_->send_event(event); }
  [[nodiscard]] bool is_connected() const override { return client_->is_connected(); }
  void before_change() override { client_->before_change(); }
  void answer(CallOutcome outcome) override {
    remember_damage();
    if (error_) outcome = protocol::CallError{.error = *error_, .pointer = {}};
    client_->answer(std::move(outcome));
  }

 private:
  std::shared_ptr<Responder> client_;
  DamageLog& damage_;
  std::optional<core::Error> error_;
};

}  // namespace nexa::daemon
