#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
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

/// A job whose check has ended is to run again, on chosen nodes.
struct CheckRepeatAsked {
  core::JobId check;
  std::uint32_t slurm_job = 0;     ///< by which the history finds the check
  std::vector<std::string> nodes;  ///< at most as many as the job had; Slurm adds the others
  std::string by;                  ///< empty: nexad, as part of the node's retest
};

// What they lead to.

/// How the result of the chosen nodes compares with the job's.
enum class RepeatOutcome : std::uint8_t { pending, same, different, unchecked };
inline constexpr std::array<std::string_view, 4> repeat_outcome_names{"pending", "same",
                                                                      "different", "unchecked"};

/// What makes a check the repeat of another one. It has a token and files of its own.
///
/// If replicas have outvoted the job, the repeat inherits them, and its one further replica is
/// compared with both sides. Otherwise it is a whole check whose first replica has the chosen
/// nodes.
struct CheckRepeat {
  core::JobId of;
  std::string token;  ///< of that check
  std::vector<core::NodeId> nodes;
  std::string by;
  std::uint32_t inherited = 0;  ///< replicas
  RepeatOutcome outcome = RepeatOutcome::pending;
  std::optional<bool> is_right{};  ///< whether the other runs agree with the chosen nodes

  [[nodiscard]] bool is_retest() const { return by.empty(); }
};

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
  std::optional<CheckRepeat> repeat{};

  [[nodiscard]] bool is_outvoted() const {
    return outcome == validator::checks::Outcome::wrong ||
           outcome == validator::checks::Outcome::differs;
  }
  /// Whether the replica that it wants is the one on a repeat's chosen nodes.
  [[nodiscard]] bool wants_chosen_nodes() const {
    return repeat && wanted && wanted->number == repeat->inherited + 1;
  }
  /// Whether two other nodes agree against the job, and it wants a replica on its own nodes only to
  /// find the cause.
  [[nodiscard]] bool seeks_cause() const {
    return wanted && wanted->is_on_own_nodes && !repeat && replicas.at(1).report.finding.has_run &&
           !replicas[1].report.finding.is_on_first_nodes;
  }
  /// Whether it is a repeat that says as much about the job as a check does.
  [[nodiscard]] bool is_independent_repeat() const {
    return repeat && repeat->inherited == 0 && !replicas.empty() &&
           std::ranges::find_first_of(replicas.front().nodes, nodes) ==
               replicas.front().nodes.end();
  }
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
  /// One list of the job's files, from its node and from the first replica. A repeat has none.
  [[nodiscard]] std::vector<protocol::FileMark> files(
      std::vector<protocol::FileMark> protocol::UsedFiles::*list) const {
    if (repeat) return {};
    std::vector<protocol::FileMark> all = job.files.*list;
    if (!replicas.empty()) all.append_range(replicas.front().report.files.*list);
    return all;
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
