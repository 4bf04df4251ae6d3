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
#include "daemon/state/cluster_fact.hpp"
#include "daemon/store/state_folder.hpp"
#include "daemon/verify/examination.hpp"
#include "protocol/replica_task.hpp"
#include "worker/fork_server.hpp"
#include "worker/sandbox_trial.hpp"

namespace nexa::daemon {

/// The exit status of an examination that would fail again, and is no fault of what it looked at.
inline constexpr int exit_will_not_pass = 3;

/// The processes that run replicas and examine results, one for each, by the folders of the
/// replicas. They outlive the daemon, and are found again.
class Executors {
 public:
  using Key = core::ReplicaAttempt;
  /// A replica has ended: what it left is in its folder.
  using ReplicaEnded = std::function<void(const Key&)>;
  using ResultExamined = std::function<void(const Key&, core::Result<Examined>)>;

  /// `program` is nexad's own, for the fork server. `poller` and `state` must outlive this.
  Executors(base::Poller& poller, const StateFolder& state, std::string program)
      : poller_(poller),
        state_(state),
        fork_server_(std::move(program)),
        trial_(state.path() + "/trial") {}
  Executors(const Executors&) = delete;
  Executors& operator=(const Executors&) = delete;
  /// Leaves all processes as they are.
  ~Executors();

  void on_replica_ended(ReplicaEnded handler) { replica_ended_ = std::move(handler); }
  void on_result_examined(ResultExamined handler) { result_examined_ = std::move(handler); }

  /// Whether replicas can be run here at all. Errors: those of `SandboxTrial::run`.
  core::Result<void> try_sandbox() { return trial_.run(fork_server_); }
  /// Writes the task and starts its executor, unless one has been there before: then it is found
  /// again, or its end is told. Errors: `io`; nothing runs then.
  core::Result<void> start(const Key& key, const protocol::ReplicaTask& task);
  /// Asks it to end, and makes it end if it does not within some seconds. Nothing where none runs.
  void stop(const Key& key, core::Time now);
  /// Examines in a process of its own, once there are not too many of them.
  core::Result<void> examine(const Key& key, const Examination& examination);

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
  void examined(const Key& key);
  core::Result<void> start_examination(const Key& key);
  void start_waiting_examinations();

  base::Poller& poller_;
  const StateFolder& state_;
  worker::ForkServer fork_server_;
  worker::SandboxTrial trial_;
  ReplicaEnded replica_ended_;
  ResultExamined result_examined_;
  std::map<Key, Running> replicas_;
  std::map<Key, base::Subprocess> examinations_;
  std::set<Key> unexamined_;  ///< that wait for one of these to end
};

/// What the executor of a replica has left in its folder, as a fact: committed, failed, or lost
/// where it left nothing. `stopped`: it was told to end.
ClusterFact what_is_left(const std::string& folder, const core::ReplicaAttempt& key, bool stopped);

}  // namespace nexa::daemon
