#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/os/poller.hpp"
#include "base/os/subprocess.hpp"
#include "core/model/replica_attempt.hpp"
#include "daemon/store/state_folder.hpp"
#include "daemon/verify/examination.hpp"
#include "worker/fork_server.hpp"

namespace nexa::daemon {

/// What nexad starts itself for, as the first word of its command line.
inline constexpr std::string_view examine_result_mode = "--examine-result";

/// The exit status of an examination that would fail again, and is no fault of what it looked at.
inline constexpr int exit_will_not_pass = 3;

/// The processes that verify results, one for each result.
class Examiners {
 public:
  using Key = core::ReplicaAttempt;
  using ResultExamined = std::function<void(const Key&, core::Result<Examined>)>;

  /// The first three must outlive this.
  Examiners(base::Poller& poller, const StateFolder& state, worker::ForkServer& fork_server,
            ResultExamined handler)
      : poller_(poller),
        state_(state),
        fork_server_(fork_server),
        result_examined_(std::move(handler)) {}
  Examiners(const Examiners&) = delete;
  Examiners& operator=(const Examiners&) = delete;
  /// Leaves the processes running.
  ~Examiners();

  /// Starts a process, or waits until fewer are running.
  core::Result<void> examine(const Key& key, const Examination& examination);

 private:
  [[nodiscard]] std::string folder_of(const Key& key) const {
    return state_.replica(key.job, key.replica, key.attempt);
  }
  void examined(const Key& key);
  core::Result<void> start_examination(const Key& key);
  void start_waiting_examinations();

  base::Poller& poller_;
  const StateFolder& state_;
  worker::ForkServer& fork_server_;
  ResultExamined result_examined_;
  std::map<Key, base::Subprocess> examinations_;
  std::set<Key> unexamined_;  ///< that wait for one of these to end
};

}  // namespace nexa::daemon
