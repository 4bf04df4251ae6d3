#pragma once

#include <optional>
#include <string>

#include "core/model/replica_attempt.hpp"
#include "core/time.hpp"
#include "daemon/state/outages.hpp"

namespace nexa::daemon {

/// Runs replicas on one kind of node. It is called only after the events that ask for the action
/// are durable, and reports back through `EventSink::tell` and `record_end`.
class Backend {
 public:
  /// How long nexad waits for a remote node's result after the replica has ended or nexad has
  /// restarted. The node keeps the result, and uploads it until nexad accepts it.
  static constexpr core::Duration upload_timeout = core::seconds(120);

  /// No result is overdue before this time, since nexad itself could take none.
  static core::Time excused_until(const Outages& outages, core::Time now) {
    return outages.latest(now) + upload_timeout;
  }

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
  /// Takes over an attempt that was running when nexad last stopped.
  virtual void resume(const core::ReplicaAttempt& attempt) = 0;
};

}  // namespace nexa::daemon
