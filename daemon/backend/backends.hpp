#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "daemon/backend/agent_backend.hpp"
#include "daemon/backend/live_logs.hpp"
#include "daemon/backend/local_backend.hpp"
#include "daemon/backend/slurm_replicas.hpp"

namespace nexa::daemon {

/// Passes the side effects of events to the backend of each replica's node. The site's own nodes
/// are either virtual nodes of this machine or those of Slurm.
class Backends {
 public:
  /// Takes the connection of a user who calls from another machine of a Slurm cluster.
  using ServeUser = std::function<void(base::FileDescriptor, std::uint32_t)>;

  /// All references must outlive the result. Errors: those of `SlurmReplicas::open`.
  static core::Result<std::unique_ptr<Backends>> open(base::Poller& poller, EventSink& events,
                                                      const Keys& keys, const TaskBuilder& tasks,
                                                      worker::ForkServer& fork_server,
                                                      ServeUser serve_user);

  /// After a restart: takes over the replicas that were running or queued.
  void resume();
  /// Runs the side effects of events that have just become durable.
  void run(std::span<const ClusterEffect> effects);
  void advance(core::Time now);
  [[nodiscard]] std::optional<core::Time> next_event() const;

  /// Exactly one of these two is null.
  [[nodiscard]] LocalBackend* local() const { return local_.get(); }
  [[nodiscard]] SlurmReplicas* slurm() const { return slurm_.get(); }
  [[nodiscard]] AgentBackend& agents() const { return *agents_; }
  [[nodiscard]] LiveLogs& live_logs() const { return *live_logs_; }

  /// What Slurm reports about a node; null if nothing, or without Slurm.
  [[nodiscard]] const SlurmNode* slurm_node(const std::string& name) const {
    return slurm_ ? slurm_->slurm_node(name) : nullptr;
  }
  [[nodiscard]] std::string pending_reason(const core::ReplicaAttempt& attempt) const {
    return site().pending_reason(attempt);
  }

 private:
  explicit Backends(EventSink& events)
      : events_(events),
        cluster_(events.cluster()),
        agents_(std::make_unique<AgentBackend>(events)) {}

  [[nodiscard]] Backend& site() const;
  [[nodiscard]] Backend& backend_of(const ReplicaRecord& replica) const;
  void perform(const StartExecutor& effect);
  void perform(const StopExecutor& effect);
  void perform(const QueueReplica& effect);
  void perform(const UnqueueReplica& effect);
  void perform(const JobWasDecided& effect);
  void perform(const CheckChanged& effect) { slurm_->checks().follow(effect.job); }
  void perform(const VerdictWasRevised& /*effect*/) {}

  const EventSink& events_;
  const Cluster& cluster_;
  std::unique_ptr<LiveLogs> live_logs_ = std::make_unique<LiveLogs>();
  std::unique_ptr<LocalBackend> local_;
  std::unique_ptr<SlurmReplicas> slurm_;
  std::unique_ptr<AgentBackend> agents_;
};

}  // namespace nexa::daemon
