#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "core/storage/stored.hpp"
#include "validator/config.hpp"
#include "validator/crowd_blame.hpp"
#include "validator/job_book.hpp"
#include "validator/lean.hpp"
#include "validator/machine_set.hpp"
#include "validator/reputation.hpp"
#include "validator/standing.hpp"
#include "validator/suspicion.hpp"
#include "validator/vesting_window.hpp"

namespace nexa::validator {

/// After so many control jobs in a row that could not be run, the next waits for a new reason.
inline constexpr std::uint32_t most_control_aborts = 3;

struct NodeRecord {
  core::NodeId id;
  core::OwnerId owner;
  core::SiteId site;
  core::RackId rack;
  core::HostClassId host_class;
  std::uint32_t machine = 0;
  bool trusted = false;
  bool present = true;
  bool paused = false;
  std::uint32_t tier = 0;
  bool is_of_site = false;  ///< the operator runs it, so its host class is not a mere claim
};

/// A replica of an undecided job that a machine runs or has run.
struct ActiveEntry {
  JobSlot job = no_slot;
  std::uint32_t replica = 0;  ///< index
};

/// The record of a machine, which it keeps whatever it calls itself.
struct MachineRecord {
  MachineId id;
  core::OwnerId owner;
  std::vector<NodeSlot> nodes;
  bool trusted = false;
  TrustBucket bucket = TrustBucket::newcomer;
  std::vector<Earned> earned;
  std::uint32_t earned_total = 0;
  std::uint32_t earned_needed = 0;
  std::uint32_t owner_history = 0;  ///< machines that its owner had lost when it came
  BetaEvidence evidence;
  std::uint64_t valid = 0;
  std::uint64_t invalid = 0;
  std::uint64_t inconclusive = 0;
  std::uint64_t judged = 0;
  std::uint64_t aborted = 0;
  std::uint64_t intermittent = 0;
  Run errors;
  Run wrong;
  Run late;
  std::vector<Strike> strikes;
  std::vector<Strike> soft_strikes;
  std::uint32_t inherited = 0;
  bool expelled = false;
  std::optional<core::Time> quarantined_until;
  QuarantineReason quarantined_for = QuarantineReason::errors;
  bool capped = false;
  std::uint32_t in_flight = 0;
  std::uint32_t boinc_consecutive_valid = 0;
  std::uint64_t poco_score = 0;
  LeanTest lean;
  VestingWindow window;
  std::vector<ActiveEntry> active;
  Suspicion suspicion;
  core::Time next_rerun{};          ///< of a result that differs by rounding within its host class
  core::Time next_class_finding{};  ///< see `ClassDifferences`

  [[nodiscard]] std::uint32_t earned_with(JobClass job_class) const;
  /// Neither expelled nor waiting for the end of a quarantine.
  [[nodiscard]] bool in_good_standing() const { return !expelled && !quarantined_until; }
};

/// What is held against, or for, everybody who belongs to an owner.
struct OwnerRecord {
  std::uint32_t expelled = 0;    ///< machines
  std::uint64_t admissions = 0;  ///< machines that have come
  core::Time next_admission{};   ///< when the machine after the burst may begin
};

/// How many nodes there are of each kind, without those that left or were expelled.
struct NodeCounts {
  std::uint32_t newcomers = 0;
  std::uint32_t established = 0;
  std::uint32_t trusted = 0;
};

/// Nodes, machines and owners, and the counters and quarantines of rule V8. Decisions about them go
/// to `out`.
class NodeBook {
 public:
  NodeBook(const ValidatorConfig& config, std::vector<Decision>& out);

  void join(const NodeJoined& fact, core::Time now);
  /// A node that has just joined gets the strikes and the quarantine of its owner's worst node.
  void inherit_strikes(NodeSlot node, core::Time now);
  void set_class(NodeSlot slot, core::HostClassId to) { nodes_[slot].host_class = to; }
  void revise(NodeSlot slot, const NodeJoined& as);
  void leave(core::NodeId id);
  void come_back(core::NodeId id);
  /// The parameters have changed: looks anew at what each machine has earned.
  void follow_config();

  [[nodiscard]] NodeSlot find(core::NodeId id) const {
    // Most nodes join in the order of their IDs, and the caller reads the record anyway.
    const bool is_in_order = id.value < nodes_.size() && nodes_[id.value].id == id;
    return is_in_order ? id.value : by_id_.find(id.value);
  }
  [[nodiscard]] const NodeRecord& node(NodeSlot slot) const { return nodes_[slot]; }
  [[nodiscard]] MachineRecord& machine_of(NodeSlot slot) { return machines_[nodes_[slot].machine]; }
  [[nodiscard]] const MachineRecord& machine_of(NodeSlot slot) const {
    return machines_[nodes_[slot].machine];
  }
  /// All nodes of the same machine, oldest first. May refer to `slot`, which saves a cache miss.
  [[nodiscard]] std::span<const NodeSlot> twins_of(const NodeSlot& slot) const {
    const std::vector<NodeSlot>& all = machine_of(slot).nodes;
    return {all.size() == 1 ? &slot : all.data(), all.size()};
  }
  void twins_of(const NodeSlot&& slot) const = delete;
  [[nodiscard]] MachineRecord& machine(std::uint32_t number) { return machines_[number]; }
  [[nodiscard]] const NodeCounts& counts() const { return counts_; }
  /// Whether enough nodes have earned trust to give newcomers a small share of the work only. So it
  /// is from when they were the majority until half of them have gone; newcomers, who may be many
  /// names of one attacker, cannot end it by their number.
  [[nodiscard]] bool newcomers_are_guests() const { return most_established_ > 0; }
  [[nodiscard]] std::span<const MachineRecord> machines() const { return machines_; }
  [[nodiscard]] std::span<const NodeRecord> nodes() const { return nodes_; }

  /// A replica begins or ends on a machine.
  void begin(MachineRecord& machine);
  void end(MachineRecord& machine);
  void forget_active(MachineRecord& machine, JobSlot job);

  /// What a replica's end says of the machine.
  void failed(MachineRecord& machine, FailureKind how, core::Time now);
  void reported(MachineRecord& machine);
  /// An invalid result that is not `conclusive` leaves the reputation alone.
  void judged(MachineRecord& machine, ReplicaState state, bool was_replicated,
              bool conclusive = true);
  /// A result of the node agrees with another one's within the tolerance, so far above or below it.
  void compared(NodeSlot node, NodeSlot other, std::int32_t lean_permille);
  /// A result of several machines was wrong: those that are to be held responsible for it, because
  /// what is known of all of them makes it likely enough that each of these was the culprit. Most
  /// often nobody, until several such results are known.
  std::vector<NodeSlot> culprits(std::span<const NodeSlot> crowd);
  /// The machine may have been the culprit: what it had earned counts no more, so that its results
  /// are compared again. Nothing else follows.
  void doubt(MachineRecord& machine);
  /// A checked result of a class of jobs.
  void earn(MachineRecord& machine, JobClass job_class);

  /// Notes a strike and its consequences for the machine alone. Returns whether it was convicted:
  /// whether this is a hard strike, or the soft one that makes a hard one of several.
  bool strike(MachineRecord& machine, NodeSlot node, Strike strike, core::Time now);

  // Fault attribution.
  [[nodiscard]] bool takes_work(NodeSlot slot) const;
  [[nodiscard]] std::uint32_t paused_nodes() const { return paused_; }
  void pause(NodeSlot slot, bool paused);
  /// Adds to the control jobs that the machine must pass, and asks for the next one.
  void owe_controls(MachineRecord& machine, std::uint32_t more);
  /// Asks for the next control job, if one is owed and can run.
  void want_control(MachineRecord& machine);
  /// Counts a failure without a quarantine. True: there have been too many in a row.
  bool count_failure(MachineRecord& machine, FailureKind how);
  /// Quarantines the machine for errors or for being late, twice as long as last time.
  void back_off(MachineRecord& machine, FailureKind how, core::Time now);
  /// Whether the machine may be quarantined automatically. Costs a pass over all machines, but
  /// none while the last pass has left a margin.
  [[nodiscard]] bool breaker_allows(const MachineRecord& machine, core::Time now) const;
  /// To be called after `machine.suspicion` has changed.
  void follow_suspicion(MachineRecord& machine) { rebucket(machine); }
  void pardon(MachineRecord& machine);

  /// Ends quarantines that are over.
  void release_until(core::Time now);
  [[nodiscard]] std::optional<core::Time> next_release() const;

  [[nodiscard]] NodeStanding standing(NodeSlot slot) const;
  void check() const;
  void prefetch(core::NodeId node, core::Prefetch what) const;

 private:
  template <class>
  friend struct core::Stored;

  /// Whether a machine has gone, and one that its owner added later has inherited its record. Such
  /// names must not open the circuit breaker. `heirs` counts, by owner, the later machines.
  bool was_renamed(const MachineRecord& machine,
                   std::map<core::OwnerId, std::uint32_t>& heirs) const;
  void admit(MachineRecord& machine, bool is_new_owner, core::Time now);
  void count(const MachineRecord& machine, std::int32_t sign);
  void hand_over(MachineRecord& machine, core::OwnerId owner);
  void follow_majority();
  void forget_earned(MachineRecord& machine);
  void rebucket(MachineRecord& machine);
  void run_of(MachineRecord& machine, Run& run, const BackOff& rule, QuarantineReason why,
              core::Time now);
  void quarantine(MachineRecord& machine, core::Time until, QuarantineReason why);
  void release(MachineRecord& machine);
  void recap(MachineRecord& machine);
  void expel(MachineRecord& machine);
  [[nodiscard]] bool is_demoted(const MachineRecord& machine) const;
  [[nodiscard]] std::uint32_t cap_of(const MachineRecord& machine) const;
  [[nodiscard]] std::uint32_t strikes_that_count(const MachineRecord& machine) const;

  [[nodiscard]] std::uint32_t number_of(const MachineRecord& machine) const {
    return static_cast<std::uint32_t>(&machine - machines_.data());
  }

  const ValidatorConfig& config_;
  std::vector<Decision>& out_;
  CrowdBlame crowds_;
  std::vector<NodeRecord> nodes_;
  std::vector<MachineRecord> machines_;
  IdTable by_id_;
  std::map<MachineId, std::uint32_t> by_fingerprint_;
  std::map<core::OwnerId, OwnerRecord> owners_;
  std::vector<std::pair<core::Time, std::uint32_t>> releases_;  ///< heap of times and machines
  NodeCounts counts_;
  std::uint32_t most_established_ = 0;  ///< since they became the majority; 0: they are not
  /// Grows whenever one more machine may count as out for the circuit breaker.
  std::uint64_t setbacks_ = 0;
  /// By tier: the breaker is closed while `setbacks_` is below this.
  mutable std::map<std::uint32_t, std::uint64_t> breaker_closed_until_;
  std::uint32_t paused_ = 0;
  MachineSet struck_;  ///< all machines that have strikes, and some that had
};

}  // namespace nexa::validator
