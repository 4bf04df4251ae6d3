#pragma once

#include <map>
#include <optional>
#include <string>

#include "daemon/backend/hooks.hpp"
#include "daemon/backend/slurm_gateway.hpp"
#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

class EventSink;
class SlurmChecks;

/// Drains nodes with a confirmed fault in Slurm, and resumes them once they pass a sweep.
///
/// Each step is a `NodeFenced` event, and Slurm's state is compared with the recorded stage, so
/// restarts on either side lose nothing. A drain with an administrator's reason is never changed.
class SlurmHealth {
 public:
  SlurmHealth(EventSink& events, SlurmGateway& gateway) : events_(events), gateway_(gateway) {}

  /// Screens a node that returns to service.
  void node_changed(const SlurmNode* before, const SlurmNode& node);
  /// Screens the further nodes of an outvoted replica: the validator suspects only the first.
  void job_decided(const JobRecord& job);

  void advance(core::Time now, const std::map<core::ReplicaAttempt, SlurmJob>& jobs,
               SlurmChecks& checks);
  [[nodiscard]] std::optional<core::Time> next_event() const;

 private:
  void look_for_fault(const NodeRecord& node);
  void drain_if_suspect(const NodeRecord& node);
  void reserve_faulty_nodes();
  /// Returns whether the retest goes on.
  bool follow_retest(const NodeRecord& node);
  /// `should_start`: the node is empty and open, and its retest waits in Slurm.
  void replace_stuck_retest(const NodeRecord& node, bool should_start);
  void follow_stage(const NodeRecord& node, const SlurmNode& known, bool retest_waits);
  void follow_tier(const NodeRecord& node, const SlurmNode& known, core::Time now);
  void move_to(const NodeRecord& node, FenceStage stage);
  /// An empty reason resumes the node.
  void drain(const std::string& node, const std::string& reason);
  [[nodiscard]] bool breaker_allows(const NodeRecord& node, bool was_spared = false) const;
  [[nodiscard]] std::string reason_for(const NodeRecord& node, const validator::Loss& fault) const;
  void notify(const NodeRecord& node, const char* event);

  struct Command {
    std::string reason;
    core::Time sent{};
  };

  EventSink& events_;
  SlurmGateway& gateway_;
  Hooks hooks_;
  std::map<std::string, Command> commands_;
  std::map<core::NodeId, core::Time> features_sent_;
  std::map<core::NodeId, core::Time> open_since_;
  core::Time seen_{};  ///< the cluster's time at the last pass
  core::Time next_pass_{};
  bool is_unsettled_ = true;  ///< a pass is needed even without a new event
};

}  // namespace nexa::daemon
