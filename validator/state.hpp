#pragma once

#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "core/containers/short_list.hpp"
#include "validator/agreement.hpp"
#include "validator/class_book.hpp"
#include "validator/class_differences.hpp"
#include "validator/config.hpp"
#include "validator/decision.hpp"
#include "validator/fact.hpp"
#include "validator/family_book.hpp"
#include "validator/job_book.hpp"
#include "validator/lottery.hpp"
#include "validator/machine_set.hpp"
#include "validator/node_book.hpp"
#include "validator/pairing.hpp"
#include "validator/policies/policy.hpp"
#include "validator/reputation.hpp"
#include "validator/rounding.hpp"
#include "validator/span_arena.hpp"
#include "validator/spot_check_waits.hpp"

namespace nexa::validator {

/// So often a job's judges may crash, or be placed where they should not, until it does without.
inline constexpr std::uint8_t most_arbiter_failures = 3;

/// How far the results of a host class can be trusted to be those of others.
struct HostClassRecord {
  BetaEvidence evidence;
  std::uint32_t samples = 0;
  std::uint32_t mismatches = 0;  ///< since it was last believed
  std::uint32_t clean_run = 0;   ///< samples without a mismatch, the last ones
  bool suspected = false;        ///< jobs keep away from it
};

/// The results of one job that take part in a decision, and how they compare.
struct Case {
  core::ShortList<Vote, 4> votes;  ///< those that vote, in order of arrival; then those that judge
  std::size_t voting = 0;
  Equality equality;
};

/// Whether there are several results, each of which differs from all others.
bool no_two_agree(const Case& results);

/// What a replica is found to be.
struct Finding {
  ReplicaState state = ReplicaState::inconclusive;
  Ground ground = Ground::undecided;
  core::ReplicaId against;
};

/// How a job was decided.
struct Settlement {
  Rule rule = Rule::none;
  std::size_t canonical = 0;         ///< index in Case::votes
  ResultMask members = 0;            ///< of Case::votes
  std::optional<std::size_t> judge;  ///< the trusted result that decided
  bool others_are_wrong = true;
};

/// The state behind `Validator`, and the steps that change it, each in the file that is named above
/// it.
struct ValidatorState {
  ValidatorState(const ValidatorConfig& given_config, core::Sha256 sha256);

  // facts.cpp
  void on(const NodeJoined& fact);
  void on(const NodeLeft& fact);
  void on(const NodeReturned& fact);
  void on(const JobSubmitted& fact);
  void on(const JobCancelled& fact);
  void on(const ReplicaPlaced& fact);
  void on(const ReplicaUnplaceable& fact);
  void on(const ResultCommitted& fact);
  void on(const ResultReported& fact);
  void on(const ReplicaFailed& fact);
  void on(const EpochEnded& fact);
  void on(const VerdictDisputed& fact);
  void on(const AuditRequested& fact);
  void on(const HostClassNamed& fact) { classes.name(fact); }
  void on(const NodeRevised& fact);
  void on(const NodeClassChanged& fact);
  ReplicaRecord* find(core::JobId job, core::ReplicaId replica, JobSlot& slot);
  void end_of(ReplicaRecord& replica);
  [[nodiscard]] bool is_expelled(const ReplicaRecord& replica);
  void expire_deadlines();
  void drop_old_deadlines();

  // hearing.cpp
  [[nodiscard]] bool has_arbiter(const JobRecord& job) const;
  void mark_dirty(JobSlot slot);
  void consider(JobSlot slot);
  bool awaits_tie_break(JobSlot slot);
  void strike_bad_proofs(JobSlot slot);
  /// Why the job must end before its results are looked at; `none`: it goes on.
  [[nodiscard]] FailedBecause reason_to_stop(const JobRecord& job) const;
  /// Fails the job, unless a trusted node should try it before its submitter is blamed.
  void fail_or_arbitrate(JobSlot slot, FailedBecause why);
  void arbitrate(JobSlot slot);
  void look_at_placement(JobRecord& job);
  void carry_out(JobSlot slot, const Hearing& hearing, const Ruling& ruling, const Case& results);
  bool lottery_wants_more(JobSlot slot, const Hearing& hearing, const Ruling& ruling,
                          const Case& results);
  [[nodiscard]] Draw draw_for(const JobRecord& job, const Hearing& hearing, const Ruling& ruling,
                              const Vote& vote, Threshold cross_class) const;
  /// The only replica, by index, that may have a say in the job's first verdict.
  [[nodiscard]] static std::optional<std::size_t> lone_replica(const JobRecord& job);
  [[nodiscard]] Candidate candidate_of(const JobRecord& job, std::size_t index) const;

  // host_class.cpp
  bool cross_class_wants_more(JobSlot slot, const Ruling& ruling, const Case& results);
  void note_sample(JobRecord& job, bool same);
  void suspect_class(JobRecord& job);
  [[nodiscard]] Threshold cross_class_share(core::HostClassId host_class) const;
  /// The class that the next job keeps away from; zero: none.
  [[nodiscard]] core::HostClassId class_to_avoid();

  [[nodiscard]] Threshold cross_class_chance(JobRecord& job, const Ruling& ruling,
                                             const Case& results);
  bool wants_second_opinion(JobSlot slot);  ///< of another class, without an arbiter
  void note_divergence(const JobRecord& job, core::HostClassId outvoted);

  [[nodiscard]] bool has_class_rules(const JobRecord& job) const {
    return config.features().knows_host_classes() && !job.control_of && attributes(job);
  }
  [[nodiscard]] core::HostClassId class_of(const ReplicaRecord& replica) const {
    // A Slurm node reports its class only when it fetches its first replica.
    const NodeRecord& node = nodes.node(replica.node);
    return replica.host_class.value == 0 && node.is_of_site ? node.host_class : replica.host_class;
  }

  // results.cpp
  [[nodiscard]] Case gather(const JobRecord& job, bool with_judges);
  [[nodiscard]] bool equal(const JobRecord& job, std::size_t a, std::size_t b) const;
  void note_lean(const JobRecord& job, const ReplicaRecord& replica, const ReplicaRecord& other,
                 std::int32_t lean_permille);
  [[nodiscard]] bool share_a_domain(const Redundancy& rules, const ReplicaRecord& a,
                                    const ReplicaRecord& b);
  /// What no other replica of the job may share with this one, sorted. A machine is named by its
  /// first node.
  void list_domains(const Redundancy& rules, const ReplicaRecord& replica,
                    std::vector<core::FaultDomain>& domains) const;

  // send.cpp
  /// With `repeats_at`, the replica runs in the class of the replica `about`.
  void send(JobSlot slot, Purpose purpose, std::optional<std::size_t> about = std::nullopt,
            HostClassRule repeats_at = HostClassRule::none);
  [[nodiscard]] TrustBucket least_trust(JobRecord& job, Purpose purpose);
  [[nodiscard]] std::span<const core::FaultDomain> domains_to_avoid(const JobRecord& job,
                                                                    Purpose purpose);
  /// Adds the nodes that are kept off the job's submitter or family. False if there are none.
  bool avoid_kept_off(const JobRecord& job, SendReplica& wish);
  void cancel_outstanding(JobRecord& job);
  /// For a replica that has no node yet.
  void cancel_waiting(JobRecord& job, std::size_t index);
  void review_after(JobRecord& job, std::size_t index, core::Duration wait);

  // bench.cpp
  [[nodiscard]] static bool bench_is_sitting(const JobRecord& job);
  void hear_bench(JobSlot slot);
  /// No trusted replica of the job has left a result.
  void hear_empty_bench(JobSlot slot);
  /// Whether a second trusted node should show if the job's family varies.
  [[nodiscard]] bool family_is_in_doubt(const JobRecord& job) const;
  /// Too few results agree with the arbiter's for a strict quorum: gets another, or fails the job.
  void complete_quorum(JobSlot slot, bool may_ask_arbiter);

  // settle.cpp
  void settle(JobSlot slot, const Case& results, const Settlement& how);
  void fail(JobSlot slot, Outcome outcome, FailedBecause why);
  void judge_late_results(JobSlot slot);
  void keep_verdict(JobSlot slot);
  void release_if_done(JobSlot slot);
  void emit_verdict(const JobRecord& job, const Case& results, ResultMask members, Outcome outcome,
                    FailedBecause why);
  /// Notes in `verdict_scratch` who belongs to a class of results.
  void number_class(std::span<const Vote> votes, ResultMask clique, std::uint8_t number);
  void take_findings(JobSlot slot, const Case& results, const Settlement& how);
  [[nodiscard]] Finding finding_of(const JobRecord& job, std::size_t index, const Case& results,
                                   const Settlement& how) const;
  void reward(JobSlot slot, std::uint32_t domains);
  /// Vests what is more than a window holds.
  void shorten_window(MachineRecord& machine);
  /// Vests what has been in a window for `longest_revision`, also that of a suspect.
  void expire_windows();
  /// The parameters have changed.
  void follow_config();
  void diagnose(const JobRecord& job, std::size_t rerun);

  // dispute.cpp
  void decide_dispute(JobRecord& job, bool upheld);

  // convict.cpp
  void strike(JobSlot slot, std::size_t index, core::ReplicaId against);
  void backtrack(MachineRecord& machine);
  void withdraw(MachineRecord& machine);
  /// One node of each machine that it ran on.
  [[nodiscard]] std::vector<NodeSlot> machines_of(const ReplicaRecord& replica);
  void reopen(JobSlot slot, std::size_t index);
  void look_again(JobSlot slot);
  void vest(JobSlot slot, std::size_t index);
  void forfeit(JobSlot slot, std::size_t index);
  void unpin(JobSlot slot);

  // families.cpp
  /// Whether fault attribution applies to the job.
  [[nodiscard]] bool attributes(const JobRecord& job) const;
  [[nodiscard]] bool is_labelled(const JobRecord& job) const;
  /// Whether nothing but this family speaks against the machine with this number.
  [[nodiscard]] bool is_otherwise_clean(std::uint32_t number, core::UserId submitter,
                                        ProgramId program) const;
  /// Whether an outvoted replica is paid as inconclusive, because its family is nondeterministic.
  [[nodiscard]] bool is_excused(const JobRecord& job, const ReplicaRecord& replica) const;
  [[nodiscard]] bool earns_label(const Family& family, core::UserId submitter,
                                 ProgramId program) const;
  void label_if_earned(core::UserId submitter, ProgramId program, core::JobId job);
  /// The machine is faulty, so its mismatches say nothing about any family.
  void retract_mismatches_of(std::uint32_t machine);
  /// Of a decided job only the mismatches between trusted nodes are noted here.
  void note_mismatches(const JobRecord& job, const Case& results, bool is_decided);
  void note_quorum(const JobRecord& job, const Case& results);
  /// Whether further replicas would be wasted.
  [[nodiscard]] bool shows_nondeterminism(const JobRecord& job, const Case& results) const;
  [[nodiscard]] bool fails_alike(const JobRecord& job) const;
  /// Notes a failed job in its family, and returns the reason that describes it best.
  FailedBecause note_failure(const JobRecord& job, FailedBecause why);

  // labels.cpp
  [[nodiscard]] bool is_cleared_loser(std::uint32_t machine, core::UserId submitter,
                                      ProgramId program) const;
  [[nodiscard]] bool most_nodes_have_lost(const Family& family, core::UserId submitter,
                                          ProgramId program) const;
  /// Whether the family's recent losses, on distinct nodes, are too many for its share of all
  /// comparisons.
  [[nodiscard]] bool loses_more_than_others(const Family& family, core::UserId submitter,
                                            ProgramId program) const;
  /// Keeps the node off the family if it loses there far more often than others.
  void count_labelled_loss(const JobRecord& job, std::size_t index, NodeSlot node);
  void note_lost_vote(const JobRecord& job, std::uint32_t loser);
  void readmit_to_families(std::uint32_t machine, core::Duration older_than);

  // inheritance.cpp
  void inherit_suspicion(NodeSlot node);

  // suspects.cpp
  [[nodiscard]] bool may_stand_alone(const JobRecord& job, const MachineRecord& machine) const;
  /// A result of the machine agrees with an independent one.
  void note_checked(const JobRecord& job, MachineRecord& machine);
  void note_success(const JobRecord& job, MachineRecord& machine);
  void note_error(const JobRecord& job, MachineRecord& machine, FailureKind how);
  /// A control job without a suspicion, at most one per `control_interval`.
  void screen(MachineRecord& machine, core::UserId submitter);
  void suspect(MachineRecord& machine, NodeSlot node, const Loss& loss);
  void assess(NodeSlot node, NodeStatus status, const Loss& loss);
  /// The replicas of an accepted job that crashed or timed out.
  void attribute_failures(JobSlot slot);
  /// False if the lost vote does not count against the node.
  bool attribute_mismatch(const JobRecord& job, std::size_t index, NodeSlot node);
  void on(const JobChecked& fact);
  void refund_charges(MachineRecord& machine, std::optional<core::UserId> except);
  [[nodiscard]] bool rests_on_doubted_nodes(const JobRecord& job) const;
  /// Has at most so many unconfirmed results computed again, and returns their number. Those of
  /// `accuser` are not counted: each is audited once at most, so its own jobs bound them.
  std::uint32_t audit(const MachineRecord& machine, std::uint32_t most,
                      std::optional<core::UserId> accuser = std::nullopt);
  /// A suspect that goes away runs no control jobs, and must not drain a check budget by that.
  void refund_controls(MachineRecord& machine);
  void clear(MachineRecord& machine);
  /// Derives probation and exclusions from the losses that still count.
  void review(MachineRecord& machine);
  void forget_old_evidence();

  // confirm.cpp
  void on(const ScreeningRequested& fact);
  void on(const NodePaused& fact);
  void on(const NodePardoned& fact);
  [[nodiscard]] bool mismatch_rate_stands_out(const MachineRecord& machine) const;
  /// True if the circuit breaker is open; the machine then stays suspect.
  bool is_spared(MachineRecord& machine, NodeSlot node, const Loss& fault);
  void confirm(MachineRecord& machine, NodeSlot node, const Loss& fault);
  /// Ends the suspicion of a machine that is convicted.
  void note_fault(MachineRecord& machine, NodeSlot node, const Loss& fault);
  void reconsider_control(const MachineRecord& machine);
  void consider_control(JobSlot slot);
  void judge_control(JobSlot slot, MachineRecord& machine, NodeSlot node);
  void pass_control(JobSlot slot, MachineRecord& machine);

  template <class Function>
  void for_each_machine(const ReplicaRecord& replica, Function function) {
    if (replica.node == no_slot) return;
    function(nodes.machine_of(replica.node), replica.node);
    for (std::size_t i = 0; i < replica.more_nodes.size(); ++i) {
      if (replica.machines_repeat && !is_first_of_machine(replica, i)) continue;
      const NodeSlot node = replica.more_nodes[i];
      function(nodes.machine_of(node), node);
    }
  }
  /// Costs a step per node before it, so it is asked only where machines repeat.
  [[nodiscard]] bool is_first_of_machine(const ReplicaRecord& replica, std::size_t index) const;
  [[nodiscard]] bool do_machines_repeat(const ReplicaRecord& replica);

  ValidatorConfig config;
  Lottery lottery;
  std::vector<Decision> building;  ///< for the next `decide` to return
  std::vector<Decision> shown;     ///< what the last one returned
  NodeBook nodes;
  ClassBook classes;
  ClassPairing pairing{*this};
  RoundingRules rounding{*this};
  ClassDifferences differences{*this};
  SpotCheckWaits spot_checks{*this};
  FamilyBook families;
  MachineSet losers;  ///< all machines that have losses, and some that had
  JobBook jobs;
  std::vector<core::JobId> forgotten;  ///< in the last `decide`; no fact makes a job forgotten
  std::vector<JobSlot> dirty;
  std::vector<JobSlot> batch;  ///< of those, what is being considered
  std::optional<Draw>
      fresh_draw;  ///< of the job that is being considered, if it was drawn just now
  std::vector<std::pair<core::Time, std::pair<core::JobId, core::ReplicaId>>> deadlines;  ///< heap
  std::vector<HostClassRecord> host_classes;                                              ///< by id
  SpanArena<core::FaultDomain> domain_arena;
  SpanArena<ReplicaVerdict> verdict_arena;
  std::vector<core::FaultDomain> domain_scratch;
  std::vector<core::FaultDomain> other_domain_scratch;
  std::vector<ReplicaVerdict> verdict_scratch;
  std::vector<std::uint32_t> machine_scratch;
  core::Time now{};
  core::Time next_finality{};  ///< when `expire_windows` next has work
  std::size_t undecided = 0;
  std::uint64_t suspect_tokens = 0;   ///< millionths of a job that may use suspected classes
  std::uint64_t newcomer_tokens = 0;  ///< millionths of a job that is open to newcomers
  std::int64_t mean_value = 0;        ///< of jobs, in micro-credits
  std::int64_t values_seen = 0;
  std::uint32_t epochs_to_end = 0;
  bool seed_is_committed = false;
  bool is_reloaded = false;  ///< since the last `decide`
};

}  // namespace nexa::validator
