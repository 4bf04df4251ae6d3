#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/os/poller.hpp"
#include "base/os/subprocess.hpp"
#include "core/model/replica_attempt.hpp"
#include "core/result.hpp"
#include "core/time.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/state/cluster_fact.hpp"
#include "daemon/store/state_folder.hpp"
#include "protocol/replica_task.hpp"
#include "worker/fork_server.hpp"
#include "worker/sandbox_trial.hpp"

namespace nexa::daemon {

/// The processes that run replicas, one for each, by the folders of the
/// replicas. They outlive the daemon, and are found again.
class Executors {
 public:
  using Key = core::ReplicaAttempt;
  /// A replica has ended: what it left is in its folder.
  using ReplicaEnded = std::function<void(const Key&)>;

  /// All three must outlive this.
  Executors(base::Poller& poller, const StateFolder& state, worker::ForkServer& fork_server)
      : poller_(poller),
        state_(state),
        fork_server_(fork_server),
        trial_(state.path() + "/trial") {}
  Executors(const Executors&) = delete;
  Executors& operator=(const Executors&) = delete;
  /// Leaves all processes as they are.
  ~Executors();

  void on_replica_ended(ReplicaEnded handler) { replica_ended_ = std::move(handler); }

  /// Whether replicas can be run here at all. Errors: those of `SandboxTrial::run`.
  core::Result<void> try_sandbox() { return trial_.run(fork_server_); }
  /// Writes the task and starts its executor, unless one has been there before: then it is found
  /// again, or its end is told. Errors: `io`; nothing runs then.
  core::Result<void> start(const Key& key, const protocol::ReplicaTask& task);
  /// Asks it to end, and makes it end if it does not within some seconds. Nothing where none runs.
  void stop(const Key& key, core::Time now);

  /// Kills those that were asked to end and did not.
  void advance(core::Time now);
  [[nodiscard]] std::optional<core::Time> next_event() const;
  [[nodiscard]] std::size_t running() const { return replicas_.size(); }

 private:
  struct Running {
    base::Subprocess process;
    std::optional<core::Time> kill_at;
  };

  [[nodiscard]] std::string folder_of(const Key& key) const {
    return state_.replica(key.job, key.replica, key.attempt);
  }
  core::Result<void> watch(const Key& key, base::Subprocess process);
  void ended(const Key& key);

  base::Poller& poller_;
  const StateFolder& state_;
  worker::ForkServer& fork_server_;
  worker::SandboxTrial trial_;
  ReplicaEnded replica_ended_;
  std::map<Key, Running> replicas_;
};

/// What the executor of a replica has left in its folder, as a fact: committed, failed, or lost
/// where it left nothing. `stopped`: it was told to end. `has_run`: another replica has had the
/// job's inputs, so that a failure for lack of them would count against this node.
ClusterFact what_is_left(const std::string& folder, const core::ReplicaAttempt& key, bool stopped,
                         bool has_run = false);

/// Records the end of a replica from the files in its directory, unless the attempt has ended or
/// been replaced. A loss is not recorded if `retry` returns true.
void record_end(EventSink& events, const core::ReplicaAttempt& key,
                const std::function<bool(const ReplicaLost&)>& retry = {});

}  // namespace nexa::daemon
