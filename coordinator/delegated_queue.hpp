#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include <functional>
#include "core/model/fault_domain.hpp"
#include "core/node.hpp"
#include "core/request.hpp"
#include "core/storage/stored.hpp"
#include "scheduler/command.hpp"
#include "scheduler/event.hpp"
#include "scheduler/placement/scored_classes.hpp"
#include "scheduler/policy_set.hpp"
#include "scheduler/queue/user_usage.hpp"

namespace nexa::coordinator {

/// Stands where the engine does for a host that has a scheduler of its own, such as Slurm: that
/// one's queue decides when a job starts, and on which of the nodes that will do. It takes the
/// engine's facts and gives the engine's commands, except that a `StartReplica` follows from
/// `place`, by which the host tells that it has started a job, and that the host is told what waits
/// (`asked`) and what need not wait any longer (`withdrawn`).
///
/// Costs a pass over the nodes per job, and one over waiting jobs and nodes when nodes change.
class DelegatedQueue {
 public:
  /// Its order counts for `in_order`, its filters and scores for `ranked_nodes`.
  explicit DelegatedQueue(scheduler::PolicySet policies)
      : policies_(std::move(policies)), preference_(scheduler::preference_of(policies_)) {}

  [[nodiscard]] const scheduler::PolicySet& policies() const { return policies_; }

  void apply(const scheduler::JobSubmitted& fact, core::Time now);
  void apply(const scheduler::JobCancelled& fact, core::Time now);
  void apply(const scheduler::ReplicaEnded& fact, core::Time now);
  void apply(const scheduler::NodeAdded& fact, core::Time now);
  void apply(const scheduler::NodeRemoved& fact, core::Time now);
  void apply(const scheduler::NodeStateChanged& fact, core::Time now);
  void apply(const scheduler::NodeChanged& fact, core::Time now);
  void apply(const scheduler::PolicyReloaded& fact, core::Time now);

  /// The nodes that take a job now that asks for this and keeps away from those: in ranks of equal
  /// scores, the best rank first, each by ascending ids.
  [[nodiscard]] std::vector<std::vector<core::NodeId>> ranked_nodes(
      const core::Request& request, std::span<const core::FaultDomain> avoid) const;
  /// Whether a node is one of them for a waiting job. The host's view may be older than this one.
  [[nodiscard]] bool may_run_on(core::JobId job, core::NodeId node) const;
  /// The host has started a waiting job on a node that takes it.
  void place(core::JobId job, core::NodeId node);
  /// The host has started a waiting job on another node, or dropped it: it is asked once more.
  void ask_again(core::JobId job, std::vector<core::FaultDomain> avoid);
  /// For a waiting job, before `ask_again`.
  void set_request(core::JobId job, const core::Request& request) {
    jobs_.at(job).request = request;
  }
  void set_tier_ranks(const std::vector<core::TierId>& ranks) {
    policies_.tier_ranks = ranks;
    preference_ = scheduler::preference_of(policies_);
  }
  /// Whether the host has started the job, perhaps since the last step.
  [[nodiscard]] bool is_placed(core::JobId job) const { return jobs_.at(job).node.has_value(); }
  /// The host can never run a waiting job, and has dropped it.
  void forget(core::JobId job);

  /// The next step looks at all waiting jobs.
  void review_waiting() { nodes_changed_ = true; }
  /// Whether a job that no node suits stays in the queue.
  using MayWait = std::function<bool(core::JobId)>;
  /// Valid until the next call of a member that is not const, as are the lists below.
  std::span<const scheduler::Command> step(core::Time now, const MayWait& may_wait);
  /// Jobs that the host has to put into its queue since the step before the last.
  [[nodiscard]] std::span<const core::JobId> asked() const { return asked_; }
  /// Jobs that the host has to take out of it; it may find that they have just started.
  [[nodiscard]] std::span<const core::JobId> withdrawn() const { return withdrawn_; }
  [[nodiscard]] const core::Request& request_of(core::JobId job) const {
    return jobs_.at(job).request;
  }
  [[nodiscard]] std::span<const core::FaultDomain> domains_to_avoid(core::JobId job) const {
    return jobs_.at(job).avoid;
  }

  /// What waits, in the order in which the engine would try to start it. The host's scheduler may
  /// be asked to do so, too. Costs a sort.
  [[nodiscard]] std::vector<core::JobId> in_order(core::Time now) const;

  [[nodiscard]] bool is_idle(core::NodeId node) const;
  [[nodiscard]] std::size_t queue_length() const { return jobs_.size() - running_; }
  [[nodiscard]] std::size_t running_jobs() const { return running_; }

 private:
  template <class>
  friend struct core::Stored;

  struct Job {
    core::Request request;
    std::vector<core::FaultDomain> avoid;
    scheduler::JobView view;
    std::uint64_t place = 0;  ///< in the order of arrival
    std::optional<core::NodeId> node;
    bool is_new = true;  ///< the host was not told of it yet
  };
  struct Node {
    core::NodeSpec spec;
    std::uint32_t node_class = 0;
    core::NodeAvailability availability = core::NodeAvailability::up;
    std::uint32_t running = 0;
    bool known = false;
  };

  [[nodiscard]] const Node* find(core::NodeId node) const;
  [[nodiscard]] bool takes(core::NodeId node, std::span<const scheduler::NodeScore> scores,
                           std::span<const core::FaultDomain> avoid) const;
  [[nodiscard]] scheduler::RejectCode why_never(const Job& job) const;
  void reject_hopeless(const MayWait& may_wait);

  scheduler::PolicySet policies_;
  scheduler::NodePreference preference_;
  scheduler::ScoredClasses classes_;
  scheduler::UserUsage usage_;
  std::map<core::JobId, Job> jobs_;
  std::vector<Node> nodes_;  ///< by node id
  std::size_t running_ = 0;
  bool nodes_changed_ = false;
  std::vector<core::JobId> to_ask_;
  std::vector<core::JobId> to_withdraw_;
  std::vector<core::JobId> to_start_;
  std::vector<core::JobId> to_cancel_;
  std::vector<core::JobId> asked_;
  std::vector<core::JobId> withdrawn_;
  std::vector<scheduler::NodeShare> shares_;
  std::vector<scheduler::Command> commands_;
};

}  // namespace nexa::coordinator
