// A lost vote or a crash makes a node suspect. That costs it nothing but checks, and each submitter
// can cause only so many of those.
#include <algorithm>
#include <map>
#include <utility>

#include "validator/state.hpp"

namespace nexa::validator {
namespace {

constexpr std::size_t most_losses = 64;
constexpr std::size_t most_tallies = 256;
/// Results that are audited for a lost vote, however little of the budget is left.
constexpr std::uint32_t least_audits = 20;
constexpr std::uint32_t most_probation_doublings = 10;
constexpr std::uint32_t watched_checks = 200;
/// A loss in a family that rarely has one points to the node, which gets so many times the control
/// jobs. By default they find a node that is wrong one time in ten with a probability of 92 %.
constexpr std::uint32_t thorough_screening = 8;

Loss loss_of(const JobRecord& job, std::size_t index, Evidence evidence, core::Time now) {
  return {.evidence = evidence,
          .job = job.id,
          .replica = replica_id(index),
          .submitter = job.submitter,
          .program = job.program,
          .time = now};
}

bool is_kept_off(const Suspicion& suspicion, core::UserId submitter) {
  return std::find(suspicion.kept_off.begin(), suspicion.kept_off.end(), submitter) !=
         suspicion.kept_off.end();
}

void add_to_tally(Suspicion& suspicion, const JobRecord& job, bool lost) {
  std::vector<Tally>& tallies = suspicion.tallies;
  auto tally = std::find_if(tallies.begin(), tallies.end(), [&job](const Tally& one) {
    return one.submitter == job.submitter && one.program == job.program;
  });
  if (tally == tallies.end()) {
    if (tallies.size() == most_tallies) tallies.erase(tallies.begin());
    tally = tallies.insert(tallies.end(), {job.submitter, job.program, 0, 0});
  }
  ++tally->compared;
  if (lost) ++tally->lost;
}

/// Doubles with each lost vote. One submitter can double it only `keep_off_after` times.
std::uint32_t probation_for(const Suspicion& suspicion, const ValidatorConfig& config) {
  std::map<core::UserId, std::uint32_t> lost;
  std::uint32_t level = 0;
  for (const Loss& loss : suspicion.losses) {
    if (loss.evidence != Evidence::outvoted) continue;
    if (++lost[loss.submitter] <= config.keep_off_after) ++level;
  }
  return config.newcomer_results * ((1U << std::min(level, most_probation_doublings)) - 1);
}

}  // namespace

bool ValidatorState::may_stand_alone(const JobRecord& job, const MachineRecord& machine) const {
  if (!attributes(job)) return true;
  const Suspicion& suspicion = machine.suspicion;
  if (suspicion.needs_replication() || is_kept_off(suspicion, job.submitter)) return false;
  // A submitter who has used up the check budget can no longer get a liar examined.
  const std::uint32_t reserve =
      config.features().guards_check_budget() ? config.check_budget / 4 : 0;
  return !is_labelled(job) && families.budget_of(job.submitter) > reserve;
}

void ValidatorState::note_checked(const JobRecord& job, MachineRecord& machine) {
  Family& family = families.family(job.submitter, job.program, now);
  ++family.compared;
  if (config.features().guards_labels() && !family.is_nondeterministic(now))
    ++families.votes().compared;
  if (LabelledTally* const tally = family.tally_of(nodes.node(machine.nodes.back()).machine)) {
    ++tally->compared;
  }
  Suspicion& suspicion = machine.suspicion;
  if (!suspicion.needs_replication() && suspicion.watched_for > 0) --suspicion.watched_for;
  if (!suspicion.suspect && suspicion.probation > 0) --suspicion.probation;
  if (!suspicion.tallies.empty()) add_to_tally(suspicion, job, false);
}

void ValidatorState::note_success(const JobRecord& job, MachineRecord& machine) {
  // Failures count only in a row: any machine crashes now and then.
  const auto dropped = std::erase_if(machine.suspicion.losses, [&job](const Loss& loss) {
    return loss.evidence == Evidence::failed_alone && loss.submitter == job.submitter;
  });
  if (dropped > 0 && !machine.suspicion.suspect) review(machine);
}

void ValidatorState::note_error(const JobRecord& job, MachineRecord& machine, FailureKind how) {
  if (!attributes(job)) return nodes.failed(machine, how, now);
  // If every job fails here and on one other node, no job succeeds to show that they are broken.
  if (nodes.count_failure(machine, how) && !job.control_of) screen(machine, job.submitter);
}

void ValidatorState::screen(MachineRecord& machine, core::UserId submitter) {
  if (machine.expelled || now < machine.suspicion.next_screening) return;
  // The lower half of the budget is kept for lost votes.
  if (families.budget_of(submitter) <= config.check_budget / 2) return;
  machine.suspicion.next_screening = later(now, config.control_interval);
  families.charge(submitter, 1);
  nodes.owe_controls(machine, machine.suspicion.controls_owed == 0 ? 1 : 0);
}

void ValidatorState::suspect(MachineRecord& machine, NodeSlot node, const Loss& loss) {
  Suspicion& suspicion = machine.suspicion;
  if (suspicion.losses.size() == most_losses) suspicion.losses.erase(suspicion.losses.begin());
  suspicion.losses.push_back(loss);
  losers.insert(nodes.node(node).machine, machine.owner);
  if (std::exchange(suspicion.suspect, true)) return;
  assess(node, NodeStatus::suspect, loss);
}

void ValidatorState::assess(NodeSlot node, NodeStatus status, const Loss& loss) {
  building.emplace_back(NodeAssessed{.node = nodes.node(node).id,
                                     .status = status,
                                     .evidence = loss.evidence,
                                     .job = loss.job,
                                     .replica = loss.replica,
                                     .submitter = loss.submitter});
}

void ValidatorState::attribute_failures(JobSlot slot) {
  JobRecord& job = jobs[slot];
  const Family* const family = families.find(job.submitter, job.program);
  if (family != nullptr && now < family->crashes_until) return;
  if (fails_alike(job) && !(config.features().arbitrates_failures() && job.confirmed)) return;
  for (std::size_t i = 0; i < job.replicas.size(); ++i) {
    ReplicaRecord& replica = job.replicas[i];
    const bool failed = replica.state == ReplicaState::error ||
                        replica.state == ReplicaState::no_reply ||
                        replica.state == ReplicaState::too_late;
    if (!failed || is_experiment(replica.purpose) || std::exchange(replica.struck, true)) continue;
    for_each_machine(replica, [&](MachineRecord& machine, NodeSlot node) {
      if (machine.expelled || is_kept_off(machine.suspicion, job.submitter)) return;
      if (families.budget_of(job.submitter) <= config.check_budget / 2) return;
      suspect(machine, node, loss_of(job, i, Evidence::failed_alone, now));
      if (machine.suspicion.controls_owed > 0) return nodes.owe_controls(machine, 0);
      families.charge(job.submitter, 1);
      nodes.owe_controls(machine, 1);
    });
  }
}

bool ValidatorState::attribute_mismatch(const JobRecord& job, std::size_t index, NodeSlot node) {
  MachineRecord& machine = nodes.machine_of(node);
  Suspicion& suspicion = machine.suspicion;
  if (machine.expelled) return false;
  if (is_labelled(job)) {
    count_labelled_loss(job, index, node);
    screen(machine, job.submitter);
    return false;
  }
  Family& family = families.family(job.submitter, job.program, now);
  const bool is_rare = family.has_record_of_agreement() && 20 * family.lost <= family.compared;
  // What an audit or a probation finds is part of the case that caused it. Otherwise a liar could
  // use up the check budget with its own lies.
  const bool is_same_case =
      config.features().guards_check_budget() && (job.audited || suspicion.needs_replication());
  const std::uint32_t repeats = is_same_case ? !suspicion.suspect
                                : is_rare    ? thorough_screening
                                             : 1;
  const std::uint32_t controls = config.controls_per_loss * repeats;
  note_lost_vote(job, nodes.node(node).machine);
  const Loss loss = loss_of(job, index, Evidence::outvoted, now);
  const std::uint32_t budget = families.budget_of(job.submitter);
  if (budget == 0 || is_kept_off(suspicion, job.submitter)) {
    screen(machine, job.submitter);  // it may have broken since it passed its control jobs
    label_if_earned(job.submitter, job.program, job.id);
    return false;
  }
  if (job.audited) {
    refund_charges(machine, job.submitter);  // another submitter's job bears them out
  } else if (!suspicion.suspect) {
    suspicion.charges.clear();
  }
  // Blame for a result of several machines is only an estimate, so it suspects and never convicts.
  if (!config.features().adds_up_evidence() || machines_of(job.replicas[index]).size() == 1)
    add_to_tally(suspicion, job, true);
  suspect(machine, node, loss);
  if (!machine.quarantined_until && mismatch_rate_stands_out(machine)) {
    confirm(machine, node, loss_of(job, index, Evidence::mismatch_rate, now));
  } else if (suspicion.spared) {
    screen(machine, loss.submitter);
  } else {
    const auto accuser =
        config.features().guards_check_budget() ? std::optional(loss.submitter) : std::nullopt;
    const std::uint32_t work =
        controls + audit(machine, std::max(least_audits, budget / 2), accuser);
    families.charge(loss.submitter, work);
    if (suspicion.charges.size() < most_losses) suspicion.charges.push_back({loss.submitter, work});
    nodes.owe_controls(machine, controls);
    if (nodes.node(node).paused || !nodes.node(node).present) refund_controls(machine);
  }
  return true;
}

/// The validator keeps no record of a checked job, so a temporary one describes the vote.
void ValidatorState::on(const JobChecked& fact) {
  const NodeSlot node = nodes.find(fact.node);
  const NodeSlot other = nodes.find(fact.other);
  if (node == no_slot || other == no_slot) return;
  JobRecord job;
  job.id = fact.job;
  job.submitter = fact.submitter;
  job.program = fact.program;
  job.add_replica().node = node;
  job.add_replica().node = other;
  job.canonical = replica_id(1);
  if (!attributes(job)) {
    if (fact.is_outvoted) on(ScreeningRequested{fact.node});
    return;
  }
  families.job_submitted(fact.submitter, now);
  ++families.family(fact.submitter, fact.program, now).agreed;
  note_checked(job, nodes.machine_of(other));
  if (!fact.is_outvoted) return note_checked(job, nodes.machine_of(node));
  attribute_mismatch(job, 0, node);
}

void ValidatorState::refund_charges(MachineRecord& machine, std::optional<core::UserId> except) {
  std::erase_if(machine.suspicion.charges, [&](const Charge& charge) {
    if (charge.submitter == except) return false;
    families.refund(charge.submitter, charge.replicas);
    return true;
  });
}

void ValidatorState::refund_controls(MachineRecord& machine) {
  Suspicion& suspicion = machine.suspicion;
  if (!config.features().guards_check_budget() || !suspicion.suspect || suspicion.charges.empty())
    return;
  Charge& last = suspicion.charges.back();
  const std::uint32_t unused = std::min(last.replicas, suspicion.controls_owed);
  families.refund(last.submitter, unused);
  last.replicas -= unused;
}

bool ValidatorState::rests_on_doubted_nodes(const JobRecord& job) const {
  return std::all_of(job.replicas.begin(), job.replicas.end(), [&](const ReplicaRecord& replica) {
    if (replica.state != ReplicaState::valid) return true;
    const auto is_doubted = [this](NodeSlot node) {
      const Suspicion& suspicion = nodes.machine_of(node).suspicion;
      return suspicion.needs_replication() || suspicion.watched_for > 0;
    };
    return is_doubted(replica.node) ||
           std::any_of(replica.more_nodes.begin(), replica.more_nodes.end(), is_doubted);
  });
}

std::uint32_t ValidatorState::audit(const MachineRecord& machine, std::uint32_t most,
                                    std::optional<core::UserId> accuser) {
  std::uint32_t audits = 0;
  const std::vector<VestEntry> entries = machine.window.entries();
  // Newest first: a node that has turned bad has spoilt its last results.
  for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
    JobRecord& job = jobs[entry->job];
    const bool counts = job.submitter != accuser;
    if (counts && audits >= most) continue;
    const bool stands = job.replicas[entry->replica].state == ReplicaState::valid;
    if (!stands || job.audited || job.reopened || is_labelled(job)) continue;
    if (!rests_on_doubted_nodes(job)) continue;
    reopen(entry->job, entry->replica);
    if (!job.reopened) continue;
    job.audited = true;
    mark_dirty(entry->job);
    if (counts) ++audits;
  }
  return audits;
}

void ValidatorState::clear(MachineRecord& machine) {
  Suspicion& suspicion = machine.suspicion;
  suspicion.suspect = false;
  suspicion.controls_owed = 0;
  suspicion.probation = probation_for(suspicion, config);
  if (config.features().pursues_rare_faults() && suspicion.probation > 0)
    suspicion.watched_for = watched_checks;
  assess(machine.nodes.back(), NodeStatus::cleared, no_loss);
  shorten_window(machine);
  const std::vector<Loss> losses = suspicion.losses;
  for (const Loss& loss : losses) {
    const Family* const family = families.find(loss.submitter, loss.program);
    if (family == nullptr || family->is_nondeterministic(now)) continue;
    label_if_earned(loss.submitter, loss.program, loss.job);
  }
  review(machine);
}

void ValidatorState::review(MachineRecord& machine) {
  Suspicion& suspicion = machine.suspicion;
  if (suspicion.suspect && !suspicion.spared && suspicion.losses.empty()) return clear(machine);
  if (suspicion.losses.empty()) {
    suspicion.tallies.clear();
    suspicion.charges.clear();
  }
  const std::uint32_t earned_probation = probation_for(suspicion, config);
  suspicion.probation = std::min(suspicion.probation, earned_probation);
  if (earned_probation == 0) suspicion.watched_for = 0;
  const std::uint32_t number = nodes.node(machine.nodes.back()).machine;
  std::map<core::UserId, std::uint32_t> lost;
  for (const Loss& loss : suspicion.losses) {
    const bool reaches_limit = ++lost[loss.submitter] == config.keep_off_after;
    if (!reaches_limit || suspicion.suspect || is_kept_off(suspicion, loss.submitter)) continue;
    suspicion.kept_off.push_back(loss.submitter);
    families.set_kept_off(loss.submitter, number, true);
    assess(machine.nodes.back(), NodeStatus::kept_off, loss);
  }
  std::erase_if(suspicion.kept_off, [&](core::UserId submitter) {
    if (lost[submitter] >= config.keep_off_after) return false;
    families.set_kept_off(submitter, number, false);
    return true;
  });
  nodes.follow_suspicion(machine);
}

void ValidatorState::forget_old_evidence() {
  for (std::uint32_t number = 0; number < nodes.machines().size(); ++number) {
    MachineRecord& machine = nodes.machine(number);
    const auto dropped = std::erase_if(machine.suspicion.losses, [this](const Loss& loss) {
      return later(loss.time, config.evidence_memory) <= now;
    });
    if (dropped > 0) review(machine);
    readmit_to_families(number, config.evidence_memory);
  }
  families.forget_idle(now);
}

}  // namespace nexa::validator
