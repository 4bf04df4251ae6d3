#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/os/poller.hpp"
#include "core/result.hpp"
#include "daemon/backend/backend.hpp"
#include "daemon/backend/live_logs.hpp"
#include "daemon/backend/node_server.hpp"
#include "daemon/backend/slurm_batch_jobs.hpp"
#include "daemon/backend/slurm_checks.hpp"
#include "daemon/backend/slurm_gateway.hpp"
#include "daemon/backend/slurm_health.hpp"
#include "daemon/backend/slurm_order.hpp"
#include "daemon/events/keys.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/tasks/task_builder.hpp"

namespace nexa::daemon {

/// The replicas of a cluster whose nodes are Slurm's: jobs in its queue, which nodes run, fetch the
/// tasks of, and hand in. What is wanted follows from the cluster's facts; Slurm's state is
/// compared with that whenever the gateway starts, so nothing that Slurm or this process forgets is
/// lost.
///
/// A replica that its user or an administrator ends by `scancel` ends its job.
class SlurmReplicas final : public Backend {
 public:
  /// Listens for nodes and starts the gateway. Users who come to the same port are `serve_user`'s
  /// (`NodeHandlers`). The cluster must have `ClusterFile::slurm`; all of these must outlive this.
  /// Errors: those of listening.
  static core::Result<std::unique_ptr<SlurmReplicas>> open(
      base::Poller& poller, EventSink& events, const Keys& keys, const TaskBuilder& tasks,
      LiveLogs& live_logs, std::function<void(base::FileDescriptor, std::uint32_t)> serve_user);

  void submit(const core::ReplicaAttempt& key) override;
  void cancel(const core::ReplicaAttempt& key) override;
  void advance(core::Time now) override;
  [[nodiscard]] std::optional<core::Time> next_event() const override;
  [[nodiscard]] std::string pending_reason(const core::ReplicaAttempt& key) const override;
  void resume(const core::ReplicaAttempt& key) override;

  void job_decided(const JobRecord& job);
  /// Checks a new job against Slurm's nodes, and may relax default rules that they cannot meet.
  /// Errors: `unsatisfiable`, with a JSON Pointer as the file.
  core::Result<void> fit(core::JobDescription& job) const;
  /// What Slurm reports about a node; null if nothing.
  [[nodiscard]] const SlurmNode* slurm_node(const std::string& name) const {
    return gateway_.nodes().find(name);
  }

  SlurmChecks& checks() { return checks_; }

  /// Serves the node link on a connection that came through the HTTPS server. False: it does not.
  bool adopt_link(base::FileDescriptor socket) { return nodes_->adopt(std::move(socket)); }

  /// Puts a replica that the job has in its queue into Slurm's, unless it is there.
  void submit(const JobRecord& job, const QueuedReplica& replica);
  /// What Slurm said last of a replica that waits or runs; null if nothing.
  [[nodiscard]] const SlurmJob* find(const core::ReplicaAttempt& key) const;

 private:
  SlurmReplicas(base::Poller& poller, EventSink& events, const Keys& keys,
                const TaskBuilder& tasks);

  void offer(const JobRecord& job, const QueuedReplica& replica);
  void offer_later(const core::ReplicaAttempt& key);

  /// An attempt that waits, and what has become of one that has begun; null where it is neither.
  [[nodiscard]] const QueuedReplica* find_queued(const core::ReplicaAttempt& key) const;
  [[nodiscard]] const ReplicaRecord* find_begun(const core::ReplicaAttempt& key) const;

  void compare(const std::vector<SlurmJob>& jobs);
  void changed(const SlurmJob& job);
  void refused(const core::ReplicaAttempt& key, const std::string& message, bool may_pass);
  void refuse(const core::ReplicaAttempt& key, const std::string& message, bool for_good);
  [[nodiscard]] bool was_cancelled_by_person(const SlurmJob& job, bool was_open) const;
  void ended_in_queue(const SlurmJob& job);
  void ask_anew(const core::ReplicaAttempt& key);
  void expect_hand_in(const SlurmJob& job);
  void give_up(const core::ReplicaAttempt& key);
  void look_for_killing(const core::ReplicaAttempt& key);
  void count_killed(core::JobId job);

  void handed_in(const core::ReplicaAttempt& key);
  void enrol(const std::string& node, const base::PublicKey& key);
  [[nodiscard]] const ReplicaRecord* find_running(const core::ReplicaAttempt& key,
                                                  const std::string& node) const;
  core::Result<protocol::ReplicaTask> start_on(const core::ReplicaAttempt& key,
                                               const std::string& node);
  [[nodiscard]] std::optional<HandInPlace> place_of(const core::ReplicaAttempt& key,
                                                    const std::string& node) const;
  LogWish take_printed(LiveLogs& logs, const core::ReplicaAttempt& key, const std::string& node,
                       const protocol::PrintedLogs& printed) const;

  EventSink& events_;
  const TaskBuilder& tasks_;
  SlurmGateway gateway_;
  SlurmOrder order_{events_, gateway_};
  SlurmBatchJobs batch_jobs_;
  SlurmHealth health_{events_, gateway_};
  SlurmChecks checks_{events_, gateway_};
  std::unique_ptr<NodeServer> nodes_;
  std::map<core::ReplicaAttempt, SlurmJob> jobs_;
  std::map<core::ReplicaAttempt, core::Time> submit_at_;    ///< what Slurm would not take
  std::map<core::ReplicaAttempt, std::string> refusals_;    ///< what it said then
  std::set<core::ReplicaAttempt> throttled_;                ///< by the limit of their array
  std::map<core::ReplicaAttempt, core::Time> ask_anew_at_;  ///< what Slurm has no node for
  /// Jobs that have ended, and when their replicas are given up that nobody has handed in.
  std::map<core::ReplicaAttempt, core::Time> give_up_at_;
  std::map<core::JobId, std::uint32_t> killed_;  ///< how many replicas of each open job
};

}  // namespace nexa::daemon
