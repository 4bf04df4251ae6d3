#pragma once

#include <map>
#include <optional>
#include <string>

#include "daemon/backend/backend.hpp"
#include "daemon/backend/executors.hpp"
#include "daemon/tasks/task_builder.hpp"

namespace nexa::daemon {

/// Runs the replicas of virtual nodes in sandboxes on this machine. A replica that is lost through
/// no fault of its job is retried on the same node.
class LocalBackend final : public Backend {
 public:
  /// All must outlive this.
  LocalBackend(base::Poller& poller, EventSink& events, const TaskBuilder& tasks,
               worker::ForkServer& fork_server);

  void submit(const core::ReplicaAttempt& attempt) override;
  void cancel(const core::ReplicaAttempt& attempt) override;
  void advance(core::Time now) override;
  [[nodiscard]] std::optional<core::Time> next_event() const override;
  [[nodiscard]] std::string pending_reason(const core::ReplicaAttempt& /*attempt*/) const override {
    return "waits";
  }
  void resume(const core::ReplicaAttempt& attempt) override;

  /// Whether replicas can run at all. Errors: `unsupported`, with the remedy.
  core::Result<void> check();

 private:
  void ended(const core::ReplicaAttempt& attempt);
  /// True if a lost attempt runs again, so that the loss is not recorded.
  bool retry(const core::ReplicaAttempt& attempt, const ReplicaLost& lost);
  [[nodiscard]] const ReplicaRecord& record_of(const core::ReplicaAttempt& attempt) const;
  void start_next_attempt(const core::ReplicaAttempt& attempt);

  EventSink& events_;
  const TaskBuilder& tasks_;
  Executors executors_;
  std::map<core::ReplicaAttempt, core::Time> retry_at_;
};

}  // namespace nexa::daemon
