// How a fault is confirmed: by a control job or by a mismatch rate. Also the operator's pardon.
#include <algorithm>
#include <map>
#include <numbers>
#include <utility>

#include "validator/state.hpp"

namespace nexa::validator {
namespace {

/// The accusers must be a majority of at least so many submitters, or of all. Submitters who frame
/// one node together also give it a significant mismatch rate.
constexpr std::size_t least_submitters_asked = 20;
/// The probability of so many losses on a healthy node must be below this.
constexpr double significance = 1e-6;

/// An upper bound of P(X >= k) for a Poisson variable with this mean: mean^k / k!.
double poisson_tail_bound(double mean, std::uint64_t k) {
  double bound = 1;
  for (std::uint64_t i = 1; i <= k; ++i) bound *= mean / static_cast<double>(i);
  return bound;
}

/// Chernoff's bound e^-mean × (e × mean / k)^k, which is the tighter one for a large mean. Without
/// `exp`, whose last bits vary: e^-x <= (1 + x / 8)^-8.
double chernoff_tail_bound(double mean, std::uint64_t k) {
  if (mean >= static_cast<double>(k)) return 1;
  const double ratio = mean / static_cast<double>(k);
  double base = std::numbers::e * ratio;
  for (int i = 0; i < 8; ++i) base /= 1 + ratio / 8;
  double bound = 1;
  for (std::uint64_t i = 0; i < k; ++i) bound *= base;
  return bound;
}

}  // namespace

bool ValidatorState::mismatch_rate_stands_out(const MachineRecord& machine) const {
  std::map<core::UserId, bool> accuses;
  std::uint64_t lost = 0;
  double expected = 0;
  for (const Tally& tally : machine.suspicion.tallies) {
    const Family* const family = families.find(tally.submitter, tally.program);
    if (family == nullptr || !family->has_record_of_agreement() ||
        family->is_nondeterministic(now) || family->compared < tally.compared ||
        family->lost < tally.lost) {
      continue;
    }
    accuses[tally.submitter] |= tally.lost > 0;
    lost += tally.lost;
    // The rate of the other nodes on this family, by Laplace's rule of succession.
    expected += tally.compared * static_cast<double>(family->lost - tally.lost + 1) /
                static_cast<double>(family->compared - tally.compared + 2);
  }
  const auto accusers = static_cast<std::size_t>(
      std::count_if(accuses.begin(), accuses.end(), [](const auto& one) { return one.second; }));
  const std::size_t asked =
      std::max(accuses.size(), std::min(least_submitters_asked, families.submitters().size()));
  if (accusers < config.confirm_submitters || 2 * accusers <= asked) return false;
  return poisson_tail_bound(expected, lost) < significance ||
         (config.features().pursues_rare_faults() &&
          chernoff_tail_bound(expected, lost) < significance);
}

bool ValidatorState::is_spared(MachineRecord& machine, NodeSlot node, const Loss& fault) {
  if (nodes.breaker_allows(machine, now)) return false;
  Suspicion& suspicion = machine.suspicion;
  suspicion.suspect = true;
  suspicion.controls_owed = 0;
  if (!suspicion.spared || fault.evidence != Evidence::failed_controls) suspicion.fault = fault;
  if (!std::exchange(suspicion.spared, true)) assess(node, NodeStatus::spared, fault);
  nodes.follow_suspicion(machine);
  return true;
}

void ValidatorState::confirm(MachineRecord& machine, NodeSlot node, const Loss& fault) {
  if (machine.expelled) return;
  refund_charges(machine, std::nullopt);
  if (is_spared(machine, node, fault)) {
    retract_mismatches_of(nodes.node(node).machine);
    audit(machine, UINT32_MAX);
    return;
  }
  note_fault(machine, node, fault);
  nodes.strike(machine, node,
               {.kind = StrikeKind::hard,
                .job = fault.job,
                .replica = fault.replica,
                .against = {},
                .time = {},
                .at_result = 0},
               now);
  backtrack(machine);
  if (machine.expelled) withdraw(machine);
}

void ValidatorState::note_fault(MachineRecord& machine, NodeSlot node, const Loss& fault) {
  Suspicion& suspicion = machine.suspicion;
  refund_charges(machine, std::nullopt);
  for (const Loss& loss : suspicion.losses) {
    if (loss.evidence == Evidence::outvoted) machine.evidence.add(false, config.forget_permille);
  }
  suspicion.fault = fault;
  suspicion.suspect = suspicion.spared = false;
  suspicion.controls_owed = 0;
  suspicion.losses.clear();
  review(machine);
  retract_mismatches_of(nodes.node(node).machine);
  assess(node, NodeStatus::faulty, fault);
  reconsider_control(machine);
}

// --- control jobs

void ValidatorState::on(const ScreeningRequested& fact) {
  const NodeSlot node = nodes.find(fact.node);
  if (node == no_slot || nodes.machine_of(node).quarantined_until) return;
  MachineRecord& machine = nodes.machine_of(node);
  if (!machine.suspicion.control_job) machine.suspicion.control_wanted = false;
  nodes.owe_controls(machine, machine.suspicion.controls_owed == 0 ? 1 : 0);
}

void ValidatorState::on(const NodePaused& fact) {
  const NodeSlot node = nodes.find(fact.node);
  if (node == no_slot) return;
  nodes.pause(node, fact.paused);
  if (fact.paused) refund_controls(nodes.machine_of(node));
  reconsider_control(nodes.machine_of(node));
}

void ValidatorState::reconsider_control(const MachineRecord& machine) {
  if (machine.suspicion.control_job) mark_dirty(jobs.find(*machine.suspicion.control_job));
}

void ValidatorState::consider_control(JobSlot slot) {
  JobRecord& job = jobs[slot];
  if (job.phase == JobPhase::decided) return release_if_done(slot);
  const NodeSlot node = *job.control_of;
  MachineRecord& machine = nodes.machine_of(node);
  Suspicion& suspicion = machine.suspicion;
  const bool is_placed = !job.replicas.empty() && job.replicas[0].placed;
  const bool held_back = !is_placed && !nodes.takes_work(node);
  if (!job.cancel_wanted && !held_back) {
    if (job.replicas.empty()) return send(slot, Purpose::control);
    if (!job.replicas[0].ended) return;
  }
  if (suspicion.control_job == job.id) {
    suspicion.control_job.reset();
    suspicion.control_wanted = false;
  }
  const bool ran = is_placed && job.replicas[0].node == node && job.replicas[0].ended &&
                   job.replicas[0].state != ReplicaState::not_needed;
  if (ran) {
    judge_control(slot, machine, node);
  } else {
    if (!held_back) ++suspicion.control_aborts;
    fail(slot, Outcome::cancelled, FailedBecause::none);
  }
  nodes.want_control(machine);
}

void ValidatorState::judge_control(JobSlot slot, MachineRecord& machine, NodeSlot node) {
  JobRecord& job = jobs[slot];
  ReplicaRecord& replica = job.replicas[0];
  Suspicion& suspicion = machine.suspicion;
  Loss fault{.evidence = Evidence::wrong_control,
             .job = job.id,
             .replica = replica_id(0),
             .submitter = {},
             .program = {},
             .time = now};
  suspicion.control_aborts = 0;
  if (replica.has_result && job.has_known_answer) return pass_control(slot, machine);
  ++suspicion.controls_failed;
  if (replica.ground == Ground::bad_proof) {
    strike_bad_proofs(slot);
    return fail(slot, Outcome::failed, FailedBecause::wrong_answer);
  }
  if (replica.has_result) {
    replica.state = ReplicaState::invalid;
    replica.ground = Ground::known_answer;
    replica.against = replica_id(0);
    nodes.judged(machine, ReplicaState::invalid, true);
    fail(slot, Outcome::failed, FailedBecause::wrong_answer);
    return confirm(machine, node, fault);
  }
  const FailureKind how =
      replica.state == ReplicaState::error ? FailureKind::error : FailureKind::no_reply;
  fail(slot, Outcome::failed, FailedBecause::too_many_errors);
  const BackOff& rule = how == FailureKind::error ? config.errors : config.late;
  if (++suspicion.control_errors % rule.after != 0) return;
  fault.evidence = Evidence::failed_controls;
  if (rule.first == core::Duration{}) {  // the operator wants no such quarantine
    suspicion.control_aborts = most_control_aborts;
    return;
  }
  if (is_spared(machine, node, fault)) return;
  if (suspicion.fault.evidence == Evidence::none) suspicion.fault = fault;
  assess(node, NodeStatus::faulty, fault);
  nodes.back_off(machine, how, now);
}

void ValidatorState::pass_control(JobSlot slot, MachineRecord& machine) {
  JobRecord& job = jobs[slot];
  ReplicaRecord& replica = job.replicas[0];
  replica.state = ReplicaState::valid;
  replica.ground = Ground::agrees;
  replica.against = job.canonical = replica_id(0);
  job.rule = Rule::known_answer;
  job.phase = JobPhase::decided;
  --undecided;
  emit_verdict(job, Case{}, 0, Outcome::accepted, FailedBecause::none);
  vest(slot, 0);
  nodes.forget_active(machine, slot);
  release_if_done(slot);

  Suspicion& suspicion = machine.suspicion;
  ++suspicion.controls_passed;
  suspicion.control_errors = 0;
  if (suspicion.fault.evidence == Evidence::failed_controls) {  // it has been repaired
    suspicion.fault = no_loss;
    suspicion.spared = false;
  }
  if (suspicion.controls_owed > 0) --suspicion.controls_owed;
  if (suspicion.suspect && !suspicion.spared && suspicion.controls_owed == 0) clear(machine);
}

// --- pardon

void ValidatorState::on(const NodePardoned& fact) {
  const NodeSlot node = nodes.find(fact.node);
  if (node == no_slot) return;
  MachineRecord& machine = nodes.machine_of(node);
  Suspicion& suspicion = machine.suspicion;
  suspicion.suspect = suspicion.spared = false;
  suspicion.fault = no_loss;
  suspicion.losses.clear();
  suspicion.controls_owed = suspicion.control_errors = 0;
  for (const NodeSlot name : machine.nodes) assess(name, NodeStatus::pardoned, no_loss);
  nodes.pardon(machine);
  readmit_to_families(nodes.node(node).machine, {});
  review(machine);
  is_reloaded = true;  // the next `decide` vests what has waited
}

}  // namespace nexa::validator
