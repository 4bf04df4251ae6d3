#pragma once

#include <set>
#include <string>
#include <vector>

#include "daemon/state/cluster_fact.hpp"
#include "daemon/state/job_record.hpp"
#include "daemon/state/node_record.hpp"
#include "formats/config/cluster_file.hpp"
#include "ledger/accounts/entry.hpp"
#include "tier/rate_book.hpp"
#include "validator/evidence/test_book.hpp"

namespace nexa::daemon {

/// Which control jobs are due, and what their results count for.
struct ControlState {
  std::vector<core::NodeId> wanted;  ///< nodes for which the host has yet to submit a control job
  /// Answers to the operator's job files that some node has reproduced. Until then the file or its
  /// digest may be wrong, so failing it counts against no node.
  std::set<core::Digest> confirmed;
  std::set<core::NodeId> requested;  ///< with a `ScreeningAsked` since their last control job
  validator::evidence::TestBook tests;
  tier::RateBook gpu_rates;  ///< of each node's slowest card

  /// Takes a node off `wanted` and `requested`.
  void take_wanted(core::NodeId node);
  /// Whether a control job's replica has ended badly for a reason that need not be the node's. If
  /// so, the job is marked as withdrawn, and the caller cancels it.
  bool excuses(JobRecord& job, const ReplicaRecord& replica) const;
  /// Adds a decided control job to its node's record.
  void count(const JobRecord& job, NodeRecord& node, const formats::ClusterFile& setup,
             const RetestObstacle& obstacle);
  /// The tests that accuse the node, and that the cluster file still has for it.
  [[nodiscard]] std::vector<const validator::evidence::TestRecord*> accusing_tests(
      const NodeRecord& node, const formats::ClusterFile& setup) const;

 private:
  void count_right_answer(const JobRecord& job, NodeRecord& node, const formats::ClusterFile& setup,
                          const RetestObstacle& obstacle);
};

/// A job file of the site that the node has yet to pass; null if the cluster file has none.
const formats::ControlEntry* failed_test_of(const NodeRecord& node,
                                            const formats::ControlSettings& settings);

formats::TestedNode as_tested(const NodeRecord& node);
/// `the test vector on core 3`
std::string test_text(const core::TestResult& result);
/// `failed the test vector on core 3: …`, for a record that accuses.
std::string accusation_text(const validator::evidence::TestRecord& record);

/// Ends a retest that has not cleared the node. `has_failed`: it has run what accuses the node.
/// If it has not, the caller notes what a pardon would waive.
void end_retest(NodeScreening& screening, bool has_failed, std::string problem, core::Time now);

JobPlan control_plan(const ControlAsked& fact, const NodeRecord& node, const std::string& cluster);

/// The node's fence after the event.
NodeFence next_fence(const NodeFence& before, const NodeFenced& fact, core::Time now);

/// The ledger's record of the node's last pardon.
ledger::Note pardon_note(const NodeRecord& node);

}  // namespace nexa::daemon
