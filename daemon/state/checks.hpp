#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/bytes/digest.hpp"
#include "daemon/state/check_record.hpp"
#include "daemon/state/cluster_effect.hpp"
#include "daemon/state/cluster_fact.hpp"
#include "daemon/state/job_history.hpp"
#include "validator/checks/array_sample.hpp"
#include "validator/checks/check_history.hpp"

namespace nexa::daemon {

/// The checks of ordinary Slurm jobs: which replica each needs next, and what they have shown.
class CheckState {
 public:
  /// The parts of the cluster that a check needs.
  struct Surroundings {
    const formats::CheckSettings& settings;
    std::span<const NodeRecord> nodes;
    const core::Digest& secret;
    core::Time now;
    std::function<core::UserId(const std::string&)> number_of_user;
    std::function<void(const validator::Fact&)> tell;
    std::vector<ClusterEffect>& effects;
    validator::RuleFeatures rules;
    std::function<void(const CheckRecord& repeat)> retest_ended;
  };

  /// Errors: `conflict` for a job that is known, or a replica that is not wanted; `not_found`.
  core::Result<void> apply(const CheckObserved& fact, const Surroundings& around);
  core::Result<void> apply(const CheckReplicaPlaced& fact, const Surroundings& around);
  core::Result<void> apply(const CheckReplicaEnded& fact, const Surroundings& around);
  /// `archive` may be null. Errors: `not_found`; `conflict` for a check that is pending.
  core::Result<void> apply(const CheckRepeatAsked& fact, const JobHistory* archive,
                           const Surroundings& around);
  /// Returns whether the node should be screened for it.
  bool set_finding(core::NodeId node, validator::evidence::RecordFinding finding, core::Time now);
  /// Adds the replicas on several nodes that have lost the job's vote to the estimates.
  void note_wide_losses(const JobRecord& job, core::Time now);
  /// Ends what has waited too long.
  void advance(const Surroundings& around);
  [[nodiscard]] core::Time next_deadline() const {
    return deadlines_.empty() ? core::never : deadlines_.begin()->first;
  }
  void note_repair(core::NodeId node) { history_.note_repair(node); }
  void pardon(core::NodeId node) { history_.pardon(node); }
  /// Including those that were skipped.
  [[nodiscard]] std::uint32_t used_ids() const { return count_; }
  /// After a restore, so many IDs may belong to checks that were lost.
  void skip_ids(std::uint32_t count) {
    count_ += std::min(count, (UINT32_MAX - validator::checks::first_check_id - count_) / 16);
  }
  /// Moves closed checks to `archive`, but for the newest, and those that a node may have to
  /// repeat.
  void compact(JobHistory* archive, std::span<const NodeRecord> nodes);

  /// Those in memory, which include all open ones.
  [[nodiscard]] const std::map<core::JobId, CheckRecord>& records() const { return records_; }
  [[nodiscard]] const CheckRecord* find(core::JobId id) const;
  /// Null unless the check wants this very attempt.
  [[nodiscard]] const CheckRecord* find(const core::ReplicaAttempt& key) const;
  [[nodiscard]] const CheckRecord* find(const std::string& token) const;
  [[nodiscard]] const validator::checks::CheckHistory& history() const { return history_; }
  [[nodiscard]] const CheckTally& total() const { return total_; }
  [[nodiscard]] const std::map<core::NodeId, CheckTally>& by_node() const { return by_node_; }
  /// By user and program.
  [[nodiscard]] const std::map<std::pair<std::string, std::string>, CheckTally>& by_program()
      const {
    return by_program_;
  }

 private:
  template <class>
  friend struct core::Stored;

  validator::checks::ArraySample& sample_of(const protocol::ObservedJob& job);
  void sample(CheckRecord& check, const Surroundings& around);
  void follow(const validator::checks::ArraySample::Draw& draw, const Surroundings& around);
  void want(CheckRecord& check, CheckReplica replica, const Surroundings& around);
  void end_replica(CheckRecord& check, protocol::CheckReport report, const Surroundings& around);
  void take_claims(const CheckRecord& check, protocol::CheckReport& report);
  void decide(CheckRecord& check, const validator::checks::Ruling& ruling, std::string reason,
              const Surroundings& around);
  void decide_repeat(CheckRecord& check, const validator::checks::Ruling& ruling,
                     const Surroundings& around);
  void add_to_history(const CheckRecord& check, const validator::checks::Ruling& ruling,
                      const Surroundings& around);
  void count(const CheckRecord& check);
  void set_deadline(CheckRecord& check, core::Time deadline);

  std::map<core::JobId, CheckRecord> records_;
  std::map<std::string, core::JobId> tokens_;
  std::set<std::pair<core::Time, core::JobId>> deadlines_;
  /// By user and array, as long as a task of it is in memory.
  std::map<std::pair<std::uint32_t, std::uint32_t>, validator::checks::ArraySample> samples_;
  validator::checks::CheckHistory history_;
  CheckTally total_;
  std::map<core::NodeId, CheckTally> by_node_;
  std::map<std::pair<std::string, std::string>, CheckTally> by_program_;
  std::uint32_t count_ = 0;
  std::map<std::string, core::JobId> claims_;  ///< of the confirmed checks in memory
};

/// The first of the names comes first. Empty if that one is unknown.
std::vector<core::NodeId> known_nodes(const std::vector<std::string>& names,
                                      std::span<const NodeRecord> nodes);

/// As a host list.
std::string names_of(const std::vector<core::NodeId>& ids, std::span<const NodeRecord> nodes);

/// A node of the checked job that nexad keeps out of service; null if there is none.
const NodeRecord* drained_node_of(const CheckRecord& check, std::span<const NodeRecord> nodes);

/// Whether two nodes look alike to a program that asks for their cores and memory.
bool are_alike(const NodeRecord& a, const NodeRecord& b);

/// The cores of a job, as it has requested them.
std::uint32_t cores_of(const protocol::ObservedJob& job);

}  // namespace nexa::daemon
