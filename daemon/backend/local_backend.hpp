#pragma once

#include <map>
#include <optional>
#include <string>

#include "daemon/backend/backend.hpp"
#include "daemon/backend/executors.hpp"

namespace nexa::daemon {

class Host;

/// Runs the replicas of virtual nodes in sandboxes on this machine. A replica that is lost through
/// no fault of its job is retried on the same node.
class LocalBackend final : public Backend {
 public:
  /// Both must outlive this.
  LocalBackend(Host& host, Executors& executors);

  void submit(const core::ReplicaAttempt& attempt) override;
  void cancel(const core::ReplicaAttempt& attempt) override;
  void advance(core::Time now) override;
  [[nodiscard]] std::optional<core::Time> next_event() const override;
  [[nodiscard]] std::string pending_reason(const core::ReplicaAttempt& /*attempt*/) const override {
    return "waits";
  }
  [[nodiscard]] bool is_remote() const override { return false; }
  core::Result<void> check() override { return executors_.try_sandbox(); }
  void resume(const core::ReplicaAttempt& attempt) override;
  bool retry(const core::ReplicaAttempt& attempt, const ReplicaLost& lost) override;

 private:
  [[nodiscard]] const ReplicaRecord& record_of(const core::ReplicaAttempt& attempt) const;
  void start_next_attempt(const core::ReplicaAttempt& attempt);

  Host& host_;
  Executors& executors_;
  std::map<core::ReplicaAttempt, core::Time> retry_at_;
};

}  // namespace nexa::daemon
