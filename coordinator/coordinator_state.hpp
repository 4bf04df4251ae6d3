#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include <type_traits>
#include "coordinator/contracts.hpp"
#include "coordinator/coordinator.hpp"
#include "coordinator/delegated_queue.hpp"
#include "coordinator/expected_nodes.hpp"
#include "coordinator/meetings.hpp"
#include "coordinator/restrictions.hpp"
#include "coordinator/slow_node_finder.hpp"
#include "coordinator/speed_meter.hpp"
#include "coordinator/width_meter.hpp"
#include "core/bytes/digest.hpp"
#include "core/containers/prefetch.hpp"
#include "scheduler/engine/engine.hpp"

namespace nexa::coordinator {

/// The commands of one step. What they point to is copied, since engine and validator are called
/// several times within a step; the memory is used again for the next.
class CoordinatorCommands {
 public:
  void clear() {
    list_.clear();
    used_shares_ = 0;
    used_verdicts_ = 0;
    used_domains_ = 0;
  }
  template <class AnyCommand>
  void add(const AnyCommand& command) {
    list_.emplace_back(command);
  }
  void add(scheduler::StartReplica start) {
    start.nodes = copy(start.nodes, shares_, used_shares_);
    list_.emplace_back(start);
  }
  void add(PlaceReplica place) {
    place.avoid = copy(place.avoid, domains_, used_domains_);
    list_.emplace_back(place);
  }
  void add(validator::Verdict verdict) {
    verdict.replicas = copy(verdict.replicas, verdicts_, used_verdicts_);
    list_.emplace_back(verdict);
  }
  void add(validator::VerdictRevised revised) {
    revised.replicas = copy(revised.replicas, verdicts_, used_verdicts_);
    list_.emplace_back(revised);
  }
  [[nodiscard]] std::span<const CoordinatorCommand> list() const { return list_; }

 private:
  template <class Item>
  static std::span<const Item> copy(std::span<const Item> items,
                                    std::deque<std::vector<Item>>& pool, std::size_t& used) {
    if (used == pool.size()) pool.emplace_back();
    std::vector<Item>& kept = pool[used++];
    kept.assign(items.begin(), items.end());
    return kept;
  }

  std::vector<CoordinatorCommand> list_;
  std::deque<std::vector<scheduler::NodeShare>> shares_;
  std::deque<std::vector<validator::ReplicaVerdict>> verdicts_;
  std::deque<std::vector<core::FaultDomain>> domains_;
  std::size_t used_shares_ = 0;
  std::size_t used_verdicts_ = 0;
  std::size_t used_domains_ = 0;
};

struct Coordinator::State {
  explicit State(CoordinatorConfig config);

  void reload(std::string_view policies, core::Time now);
  void reload(const validator::ValidatorConfig& validation);
  void add_node(core::NodeId node, const core::NodeSpec& spec, core::Time now, bool inherits);
  void set_gpu_memory(core::NodeId node, std::uint32_t mib, core::Time now);
  void set_host_class(core::NodeId node, core::HostClassId host_class, core::Time now);
  void change_node(core::NodeId node, const core::NodeSpec& spec, core::Time now);
  void revise_node(core::NodeId node, const core::NodeSpec& spec, core::Time now);
  void expect_node(core::NodeId node, const std::optional<core::NodeSpec>& spec, core::Time now);
  /// Submits the jobs again that wait for `expected`; false if that is not due.
  bool release_held(core::Time now);
  void set_tiers(const std::vector<core::TierId>& ranks, core::TierMask trusted, core::Time now);
  void set_job_tiers(Contract& contract, core::TierMask tiers, bool asks_again, core::Time now);
  void assign(core::JobId job, core::NodeId node, core::Time now);
  void set_availability(core::NodeId node, core::NodeAvailability wanted, core::Time now);
  void replica_left(core::JobId job, core::ReplicaId replica, core::Time now);
  /// Opens the nodes of a lost replica to the job again, also to replicas that are already waiting.
  void forget_place(core::JobId job, core::ReplicaId replica, core::Time now);
  /// It has left no result, and leaves its owner, site and rack to others.
  void replica_failed(core::JobId job, core::ReplicaId replica);
  bool replica_placed(core::JobId job, core::ReplicaId replica, core::NodeId node);
  void replica_refused(core::JobId job, core::ReplicaId replica, bool for_good, core::Time now);

  /// Forgets a job that the validator does not know, or no more, and of which nothing is left in
  /// the engine.
  void forget_if_over(core::JobId job);

  /// Carries out what the validator decides; false if there was nothing.
  bool decide(core::Time now);
  /// Lets the engine place what waits; false if there was nothing to tell it.
  bool place(core::Time now);
  /// Lifts the restrictions that have run out; false if there were none.
  bool end_waits(core::Time now);
  /// Likewise those that were meant for the last pass only.
  bool end_attempts(core::Time now);
  [[nodiscard]] std::vector<core::NodeId> draw_delegated(const HostDraw& draw) const;
  [[nodiscard]] std::optional<core::NodeId> choose_direct(const HostDraw& draw, core::Time since,
                                                          core::Time now) const;
  [[nodiscard]] std::optional<scheduler::RejectCode> why_not(core::JobId job,
                                                             core::NodeId node) const;

  // coordinator_speeds.cpp
  /// For a snapshot without speeds.
  void declare_speeds();
  [[nodiscard]] std::uint32_t speed_of(core::NodeId node) const {
    return measures_speeds ? speeds.listed(node) : speeds.declared(node);
  }
  /// Returns the failure as the validator is to see it.
  validator::ReplicaFailed note_timeout(validator::ReplicaFailed failed, core::Time now);
  /// Updates the speeds that waiting replicas ask for; false if that is not due.
  bool review_speeds(core::Time now);

  std::optional<DelegatedQueue> delegated;  ///< in place of the engine: `Placement::by_host`
  std::vector<core::TierId> tier_ranks;     ///< see `PolicySet`
  bool draws_nodes;                         ///< see `RuleFeatures`
  bool measures_speeds;                     ///< likewise
  bool spreads_work;                        ///< see `PolicySet`
  scheduler::Engine engine;
  validator::Validator validator;
  core::TierMask trusted_tiers;
  Contracts jobs;
  Restrictions restrictions;
  ExpectedNodes expected;
  SpeedMeter speeds;
  SpeedMeter short_speeds{SpeedMeter::Runs::short_ones};  ///< only to judge wide runs
  WidthMeter widths;
  SlowNodeFinder slow_nodes;
  core::Time next_review = core::never;
  CoordinatorCommands commands;
  scheduler::Recorder* recorder = nullptr;
  core::StreamHash hash;
  std::uint64_t events = 0;
  std::uint64_t steps = 0;
  [[nodiscard]] bool is_idle(core::NodeId node) const;
  void prefetch(core::NodeId node, core::Prefetch what) const;

 private:
  template <class>
  friend struct core::Stored;

  struct Node {
    core::NodeSpec spec;
    core::NodeAvailability availability = core::NodeAvailability::up;  ///< as the host says
    bool quarantined = false;
    bool expelled = false;  ///< until a pardon; it is removed as soon as nothing runs on it
    bool known = false;     ///< to the engine
    std::optional<core::NodeAvailability> wanted_while_expelled = std::nullopt;
  };

  [[nodiscard]] bool is_trusted(const core::NodeSpec& spec) const {
    return (trusted_tiers >> spec.tier.value & 1) != 0;
  }
  template <class AnyFact>
  void tell_engine(const AnyFact& fact, core::Time now) {
    ++events;
    engine_was_told_ = true;
    if (delegated) return delegated->apply(fact, now);
    if constexpr (std::is_same_v<AnyFact, scheduler::JobCancelled>) retriable_.erase(fact.job);
    if (recorder != nullptr) recorder->on_event({now, fact});
    engine.apply(fact, now);
  }
  void tell_availability(core::NodeId node, core::Time now);
  void remove_if_idle(core::NodeId node, core::Time now);
  [[nodiscard]] static bool is_for_judge(const core::Request& request);
  [[nodiscard]] bool may_submit_more(const Contract& contract) const;
  void ask_anew(const Contract& contract, const Task& task);
  void tell_what_waits();
  void submit_next(Contract& contract, core::Time now);
  void submit(Contract& contract, WantedReplica& wanted, core::Time now,
              Choice choice = Choice::established);
  void follow_assignment(const Contract& contract, WantedReplica& wanted) const;
  void avoid_domains_of_placed(const Contract& contract, WantedReplica& wanted);
  void remove_task(Contract& contract, core::ReplicaId replica, core::Time now);
  [[nodiscard]] core::Request request_of(const Contract& contract,
                                         const validator::SendReplica& send) const;
  void list_domains_to_avoid(const validator::SendReplica& send,
                             std::vector<core::FaultDomain>& avoid) const;
  void list_domains_of_placed(const Contract& contract, const core::Request& request,
                              validator::Purpose purpose,
                              std::vector<core::FaultDomain>& domains) const;

  [[nodiscard]] validator::NodeJoined joining_of(core::NodeId node) const;
  [[nodiscard]] core::TierMask tiers_for(core::TierMask of_job, bool is_judge) const;
  /// For a replica that no node suits: whether it waits for an expected node.
  [[nodiscard]] bool should_wait(const Contract& contract, const WantedReplica& wanted,
                                 core::Time now) const;
  /// A waiting replica, without any `Restriction`.
  [[nodiscard]] WantedReplica wishes_of(const Task& task) const;
  /// Gives a waiting replica other wishes. It keeps its place in the queue.
  void resubmit(Contract& contract, Task task, WantedReplica wanted, core::Time now);

  // coordinator_speeds.cpp
  /// Zero if any node will do, or if no fast enough one is in service.
  std::uint32_t min_speed_for(const Contract& contract, const WantedReplica& wanted,
                              core::Time now);
  bool has_node_for(const core::Request& request, std::span<const core::FaultDomain> avoid);
  void measure_widths(const Contract& contract, const validator::Verdict& verdict, core::Time now);
  void follow_speed(core::NodeId node, core::Time now);
  void plan_review(core::Time now);
  void on(const validator::Verdict& verdict, core::Time now);

  // coordinator_partners.cpp
  /// Where the replica ran that this one checks; null if it is a first replica.
  [[nodiscard]] static const Place* checked_place(const Contract& contract,
                                                  core::ReplicaId replica);
  void mark_if_check(const Contract& contract, WantedReplica& wanted) const;
  /// False if no owner is paired with those of the job's replicas.
  bool avoid_paired(const Contract& contract, std::vector<core::FaultDomain>& avoid) const;
  /// As long as the checked replica has run, within bounds.
  [[nodiscard]] core::Duration partner_wait(const Contract& contract, core::Time now) const;
  /// The node to wait for; nothing if any free one will do.
  std::optional<core::NodeId> draw_partner(const WantedReplica& wanted, scheduler::Ticket ticket,
                                           bool checks_newcomer);
  /// For a replica on several nodes: whether two drawn owners are both newcomers. Otherwise the
  /// first nodes to become established would get all such work.
  bool is_open_to_newcomers(const WantedReplica& wanted, scheduler::Ticket ticket);
  void restrict_nodes(const Contract& contract, core::JobId task, WantedReplica& wanted,
                      Choice choice, core::Time now);
  /// `was_in_vain`: the replica could never have started under it.
  void lift_restriction(core::JobId task, core::Time now, bool was_in_vain = false);
  void note_start(Contract& contract, core::ReplicaId replica, core::NodeId node, core::Time now);

  void on(const validator::SendReplica& send, core::Time now);
  void on(const validator::CancelReplica& cancel, core::Time now);
  void on(const validator::Quarantine& quarantine, core::Time now);
  void on(const validator::Release& release, core::Time now);
  void on(const validator::NodeAssessed& assessed, core::Time now);
  void on(const validator::TrustChanged& changed, core::Time now);
  template <class OtherDecision>
  void on(const OtherDecision& decision, core::Time /*now*/) {
    commands.add(decision);
  }

  void on(const scheduler::StartReplica& start, core::Time now);
  void on(const scheduler::CancelReplica& cancel, core::Time now);
  void on(const scheduler::RejectJob& reject, core::Time now);
  static void on(const scheduler::SuspendReplica& change, core::Time now);

  std::vector<Node> nodes_;                  ///< by node id
  std::vector<core::NodeId> leaving_;        ///< expelled nodes on which something runs
  std::vector<core::JobId> next_to_submit_;  ///< jobs whose next replica may wait now
  std::vector<validator::ReplicaUnplaceable> unplaceable_;
  std::vector<core::NodeId> scratch_nodes_;
  std::vector<core::FaultDomain> scratch_domains_;
  WantedReplica scratch_wanted_;  ///< what is submitted at once, kept for its memory
  WantedReplica scratch_unrestricted_;
  Meetings meetings_;
  SpeedNeeds needs_;
  /// The waiting tasks of the engine that may get another try if it rejects them.
  std::map<core::JobId, WantedReplica> retriable_;
  std::vector<SpeedMeter::Run> scratch_runs_;
  std::vector<core::JobId> restricted_in_vain_;  ///< tasks that the engine has rejected
  bool engine_was_told_ = false;
  std::map<core::JobId, core::NodeId> assigned_;  ///< the node of each such job's first replica
};

}  // namespace nexa::coordinator
