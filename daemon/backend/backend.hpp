#pragma once

#include <optional>
#include <string>

#include "base/os/posix_file.hpp"
#include "core/model/replica_attempt.hpp"
#include "core/result.hpp"
#include "core/time.hpp"
#include "daemon/state/cluster_fact.hpp"
#include "daemon/state/job_record.hpp"

namespace nexa::daemon {

struct SlurmNode;

/// Runs replicas for a `Host`. The host calls it only after the events that ask for the action are
/// durable. It reports back through `Host::tell` and `Host::replica_ended`.
class Backend {
 public:
  /// How long nexad waits for a remote node's result after the replica has ended or nexad has
  /// restarted. The node keeps the result, and uploads it until nexad accepts it.
  static constexpr core::Duration upload_timeout = core::seconds(120);

  Backend() = default;
  Backend(const Backend&) = delete;
  Backend& operator=(const Backend&) = delete;
  virtual ~Backend() = default;

  /// Starts an attempt that has a node, or queues one that has none. Ignores one that has ended.
  virtual void submit(const core::ReplicaAttempt& attempt) = 0;
  /// Removes an attempt from the queue, or stops it.
  virtual void cancel(const core::ReplicaAttempt& attempt) = 0;
  /// Does what is due.
  virtual void advance(core::Time now) = 0;
  /// When `advance` next has work.
  [[nodiscard]] virtual std::optional<core::Time> next_event() const = 0;
  /// Why a queued attempt has not started: `waits in Slurm as job 5: Resources`.
  [[nodiscard]] virtual std::string pending_reason(const core::ReplicaAttempt& attempt) const = 0;

  /// Whether replicas run on other machines, which upload their results.
  [[nodiscard]] virtual bool is_remote() const = 0;
  /// Whether replicas can run at all. Errors: `unsupported`, with the remedy.
  virtual core::Result<void> check() { return {}; }
  /// Checks a new job against what only the backend knows about the nodes, and may relax default
  /// rules that those nodes cannot meet. Errors: `unsatisfiable`, with a JSON Pointer as the file.
  virtual core::Result<void> fit(core::JobDescription& /*job*/) const { return {}; }
  /// What Slurm says about a node; null if nothing.
  [[nodiscard]] virtual const SlurmNode* slurm_node(const std::string& /*name*/) const {
    return nullptr;
  }
  /// Takes over an attempt that was running when nexad last stopped.
  virtual void resume(const core::ReplicaAttempt& /*attempt*/) {}
  /// True if the backend runs a lost attempt again, so that the loss is not recorded.
  virtual bool retry(const core::ReplicaAttempt& /*attempt*/, const ReplicaLost& /*lost*/) {
    return false;
  }
  virtual void job_decided(const JobRecord& /*job*/) {}
  /// Serves the node link on a connection that came through the HTTPS server. False: it does not.
  virtual bool adopt_link(base::FileDescriptor /*socket*/) { return false; }
};

}  // namespace nexa::daemon
