#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/model/replica_attempt.hpp"
#include "protocol/observed_job.hpp"
#include "validator/checks/check_verdict.hpp"

namespace nexa::daemon {

// The events about checks.

/// A node has observed an ordinary Slurm job.
struct CheckObserved {
  protocol::ObservedJob observed;
};

struct CheckReplicaPlaced {
  core::ReplicaAttempt key;
  std::vector<std::string> nodes;
};

/// It has reported, or will not.
struct CheckReplicaEnded {
  core::ReplicaAttempt key;
  protocol::CheckReport report;
};

// What they lead to.

struct CheckReplica {
  std::uint32_t number = 0;
  std::uint32_t attempt = 0;
  bool is_on_own_nodes = false;       ///< those of the job
  core::Time since{};                 ///< when this attempt was first wanted
  std::vector<core::NodeId> nodes{};  ///< empty until it runs
  protocol::CheckReport report{};
};

/// One run of an ordinary Slurm job, and its check.
struct CheckRecord {
  core::JobId id;
  protocol::ObservedJob job;
  std::vector<core::NodeId> nodes;  ///< of the job, as far as the cluster file has them
  core::Time observed{};
  core::Time decided{};
  validator::checks::Outcome outcome = validator::checks::Outcome::pending;
  validator::checks::Obstacle obstacle = validator::checks::Obstacle::none;
  std::string reason{};
  std::vector<CheckReplica> replicas{};  ///< that have ended
  std::optional<CheckReplica> wanted{};  ///< waits or runs
  /// A task that a sample has left out, and that is checked if another task of its node is wrong.
  bool is_reserve = false;
  core::Time deadline = core::never;

  /// Whether its files may still be needed.
  [[nodiscard]] bool is_open() const {
    return wanted || is_reserve || outcome == validator::checks::Outcome::pending;
  }
  /// The replica that reports for the experiments; null if there is none.
  [[nodiscard]] const CheckReplica* last_experiment() const {
    for (const CheckReplica& replica : replicas) {
      if (replica.report.finding.experiment == validator::checks::Experiment::last) return &replica;
    }
    return nullptr;
  }
  /// Whether it has reproduced the job, apart from what later experiments have excused.
  [[nodiscard]] bool matches_job(const CheckReplica& replica) const {
    const CheckReplica* const last = last_experiment();
    if (last == nullptr || replica.number > last->number) return replica.report.finding.matches_job;
    return last->report.finding.matches_job &&
           (replica.number != 1 || last->report.finding.matches_first);
  }
  /// Of `wanted`.
  [[nodiscard]] core::ReplicaAttempt key() const {
    return {id, core::ReplicaId{wanted->number}, wanted->attempt};
  }
};

/// Counts decided checks.
struct CheckTally {
  std::map<validator::checks::Outcome, std::uint64_t> outcomes;
  std::map<validator::checks::Obstacle, std::uint64_t> obstacles;
  core::Duration confirmed_time{};  ///< of cores, in jobs
  core::Duration spent_time{};      ///< of cores, in replicas
};

}  // namespace nexa::daemon
