// What facts change in the state. Nothing is decided here, and a fact that contradicts what is
// known changes nothing.
#include <algorithm>
#include <functional>

#include "validator/state.hpp"

namespace nexa::validator {

ValidatorState::ValidatorState(const ValidatorConfig& given_config, core::Sha256 sha256)
    : config(given_config),
      lottery(config.lottery_secret, sha256),
      nodes(config, building),
      families(config) {}

void ValidatorState::on(const NodeJoined& fact) {
  const std::size_t machines = nodes.machines().size();
  if (nodes.find(fact.node) == no_slot) {
    classes.add(fact.host_class, static_cast<NodeSlot>(nodes.nodes().size()));
  }
  nodes.join(fact, now);
  const std::uint32_t machine = nodes.node(nodes.find(fact.node)).machine;
  losers.change_owner(machine, nodes.machine(machine).owner);
  if (!config.features().inherits_records() || !fact.inherits || fact.trusted) return;
  if (nodes.machines().size() == machines) return;
  nodes.inherit_strikes(nodes.find(fact.node), now);
  inherit_suspicion(nodes.find(fact.node));
}

void ValidatorState::on(const NodeRevised& fact) {
  const NodeSlot node = nodes.find(fact.as.node);
  if (node == no_slot) return;
  nodes.revise(node, fact.as);
  losers.change_owner(nodes.node(node).machine, fact.as.owner);
}

void ValidatorState::on(const NodeClassChanged& fact) {
  const NodeSlot node = nodes.find(fact.node);
  if (node == no_slot) return;
  classes.remove(nodes.node(node).host_class, node);
  classes.add(fact.host_class, node);
  nodes.set_class(node, fact.host_class);
}

void ValidatorState::on(const AuditRequested& fact) {
  const JobSlot slot = jobs.find(fact.job);
  if (slot != no_slot) jobs[slot].audit_requested = true;
}

void ValidatorState::on(const NodeLeft& fact) {
  nodes.leave(fact.node);
  const NodeSlot node = nodes.find(fact.node);
  if (node == no_slot) return;
  refund_controls(nodes.machine_of(node));
  reconsider_control(nodes.machine_of(node));
}

void ValidatorState::on(const NodeReturned& fact) {
  nodes.come_back(fact.node);
}

void ValidatorState::on(const JobSubmitted& fact) {
  // A control job has one replica, whatever its rules say.
  if (!fact.control_of && !validator::check(fact.rules)) return;
  if (jobs.find(fact.job) != no_slot) return;
  if (fact.control_of && nodes.find(*fact.control_of) == no_slot) return;
  const JobSlot slot = jobs.add(fact.job);
  JobRecord& job = jobs[slot];
  job.rules = fact.rules;
  job.value = fact.value;
  job.comparator = fact.comparator;
  job.job_class = fact.job_class;
  job.submitter = fact.submitter;
  job.program = fact.program;
  ++undecided;
  if (fact.control_of) {
    job.control_of = nodes.find(*fact.control_of);
    Suspicion& suspicion = nodes.machine_of(*job.control_of).suspicion;
    if (!suspicion.control_job) suspicion.control_job = fact.job;
    suspicion.control_wanted = true;
    return mark_dirty(slot);
  }
  if (attributes(job)) families.job_submitted(fact.submitter, now);
  // The mean follows the last thousand jobs or so; what nobody could pay does not move it.
  constexpr std::int64_t memory = 1024;
  constexpr std::int64_t most = std::int64_t{1} << 50;
  values_seen = std::min(values_seen + 1, memory);
  mean_value += (std::clamp<std::int64_t>(fact.value.micro(), 0, most) - mean_value) / values_seen;
  mark_dirty(slot);
}

void ValidatorState::on(const JobCancelled& fact) {
  const JobSlot slot = jobs.find(fact.job);
  if (slot == no_slot || jobs[slot].phase != JobPhase::open) return;
  jobs[slot].cancel_wanted = true;
  mark_dirty(slot);
}

ReplicaRecord* ValidatorState::find(core::JobId job, core::ReplicaId replica, JobSlot& slot) {
  slot = jobs.find(job);
  return slot == no_slot ? nullptr : jobs[slot].replica(replica);
}

bool ValidatorState::is_expelled(const ReplicaRecord& replica) {
  bool expelled = false;
  for_each_machine(replica, [&expelled](const MachineRecord& machine, NodeSlot) {
    expelled = expelled || machine.expelled;
  });
  return expelled;
}

void ValidatorState::on(const ReplicaPlaced& fact) {
  JobSlot slot = no_slot;
  ReplicaRecord* const replica = find(fact.job, fact.replica, slot);
  if (replica == nullptr || replica->placed || replica->ended || fact.nodes.empty()) return;
  for (std::size_t i = 0; i < fact.nodes.size(); ++i) {
    if (nodes.find(fact.nodes[i]) == no_slot) return;
  }
  replica->placed = true;
  replica->deadline = core::never;
  replica->node = nodes.find(fact.nodes[0]);
  replica->host_class = nodes.node(replica->node).host_class;
  if (replica->purpose == Purpose::work && classes.is_mixed())
    classes.note_work(replica->host_class);
  replica->more_nodes.reserve(fact.nodes.size() - 1);
  for (const core::NodeId node : fact.nodes.subspan(1)) {
    replica->more_nodes.push_back(nodes.find(node));
  }
  replica->machines_repeat = do_machines_repeat(*replica);
  replica->trusted = nodes.node(replica->node).trusted;
  for (const NodeSlot node : replica->more_nodes) {
    replica->trusted = replica->trusted && nodes.node(node).trusted;
  }
  JobRecord& job = jobs[slot];
  job.last_start = now;
  if (replica->judges && !replica->trusted) {  // the host did not do what it was asked to
    replica->judges = false;
    ++job.arbiter_failures;
  }
  const auto index = static_cast<std::uint32_t>(replica - job.replicas.data());
  for_each_machine(*replica, [&](MachineRecord& machine, NodeSlot) {
    nodes.begin(machine);
    if (job.undecided()) machine.active.push_back({slot, index});  // until the verdict
  });
  if (is_expelled(*replica)) replica->votes = replica->judges = false;
  if (job.rules.host_class != HostClassRule::none && job.host_class.value == 0 && replica->votes) {
    job.host_class = nodes.node(replica->node).host_class;
  }
  if (job.rules.delay_bound > core::Duration{}) {
    const core::Duration bound = job.rules.delay_bound;
    replica->deadline = bound >= core::never - now ? core::never : now + bound;
    deadlines.push_back({replica->deadline, {fact.job, fact.replica}});
    std::push_heap(deadlines.begin(), deadlines.end(), std::greater<>{});
  }
  mark_dirty(slot);
}

void ValidatorState::on(const ReplicaUnplaceable& fact) {
  JobSlot slot = no_slot;
  ReplicaRecord* const replica = find(fact.job, fact.replica, slot);
  if (replica == nullptr || replica->placed || replica->ended) return;
  JobRecord& job = jobs[slot];
  replica->ended = true;
  replica->state = ReplicaState::not_needed;
  switch (replica->purpose) {
    case Purpose::work:
    case Purpose::quorum:
    case Purpose::audit:
      if (replica->kept_away) {
        job.may_use_suspects = true;  // one relaxation at a time
      } else if (replica->kept_off && replica->min_trust == TrustBucket::newcomer) {
        job.may_use_kept_off = true;
      } else if (replica->min_trust == TrustBucket::newcomer) {
        job.unplaceable = !replica->confined_to || !pairing.relax_class(job);
      } else {
        job.open_to_newcomers = true;
      }
      break;
    case Purpose::arbiter_check:
      job.no_second_arbiter = true;
      break;
    case Purpose::spot_check:
    case Purpose::arbitration:
    case Purpose::revalidation:
      job.no_arbiter = true;
      break;
    case Purpose::cross_class:
    case Purpose::rerun:
    case Purpose::control:
    case Purpose::tie_break:
    case Purpose::experiment:
      break;
  }
  mark_dirty(slot);
}

void ValidatorState::on(const ResultCommitted& fact) {
  JobSlot slot = no_slot;
  ReplicaRecord* const replica = find(fact.job, fact.replica, slot);
  if (replica == nullptr || !replica->placed || replica->ended) return;
  if (replica->state != ReplicaState::assigned) return;
  replica->state = ReplicaState::committed;
  replica->deadline = core::never;  // it has answered, and is opened when the others have
}

void ValidatorState::end_of(ReplicaRecord& replica) {
  replica.ended = true;
  for_each_machine(replica, [this](MachineRecord& machine, NodeSlot) { nodes.end(machine); });
}

namespace {

/// Whether a recorded comparison has changed.
bool correct_pairs(JobRecord& job, const ResultReported& fact, bool knows_rounding) {
  bool has_changed = false;
  for (const Comparison& comparison : fact.comparisons) {
    for (PairRecord& pair : job.pairs) {
      if (replica_id(pair.a) != comparison.other || replica_id(pair.b) != fact.replica) continue;
      has_changed = has_changed || pair.equal != comparison.equal;
      pair.equal = comparison.equal;
      pair.is_unjudged = pair.is_unjudged || comparison.is_unjudged;
      pair.is_rounding = pair.is_rounding || (knows_rounding && comparison.is_rounding);
    }
  }
  return has_changed;
}

}  // namespace

void ValidatorState::on(const ResultReported& fact) {
  JobSlot slot = no_slot;
  ReplicaRecord* const replica = find(fact.job, fact.replica, slot);
  if (replica == nullptr || !replica->placed) return;
  if (replica->ended) {
    // Until the verdict, a host can correct a comparison by reporting the same result again.
    if (replica->has_result && replica->digest == fact.digest && jobs[slot].undecided() &&
        correct_pairs(jobs[slot], fact, has_class_rules(jobs[slot]))) {
      mark_dirty(slot);
    }
    if (replica->state != ReplicaState::no_reply) return;
    replica->state = ReplicaState::too_late;
    replica->digest = fact.digest;
    return;
  }
  JobRecord& job = jobs[slot];
  end_of(*replica);
  if (job.results == max_results) {  // more than can be compared; the limits allow it to no job
    replica->state = ReplicaState::inconclusive;
    mark_dirty(slot);
    return;
  }
  replica->has_result = true;
  job.has_known_answer = fact.is_known_answer;
  job.wants_tie_break = fact.wants_tie_break;
  job.wants_experiment = fact.wants_experiment;
  replica->is_recorded = fact.is_recorded;
  replica->digest = fact.digest;
  replica->order = ++job.results;
  if (replica->state != ReplicaState::not_needed) replica->state = ReplicaState::revealed;
  const auto own = static_cast<std::uint8_t>(replica - job.replicas.data());
  for (const Comparison& comparison : fact.comparisons) {
    const ReplicaRecord* const other = job.replica(comparison.other);
    if (other == nullptr || other == replica || !other->has_result) continue;
    job.pairs.push_back({static_cast<std::uint8_t>(other - job.replicas.data()), own,
                         comparison.equal, comparison.distance,
                         comparison.is_rounding && has_class_rules(job), comparison.is_unjudged});
    if (comparison.equal) note_lean(job, *replica, *other, comparison.lean_permille);
  }
  const Policy& policy = policy_of(job.rules.policy);
  std::uint64_t score = UINT64_MAX;
  replica->checks = UINT32_MAX;
  for_each_machine(*replica, [&](MachineRecord& machine, NodeSlot) {
    nodes.reported(machine);
    replica->newcomer = replica->newcomer || machine.bucket == TrustBucket::newcomer;
    replica->checks = std::min(replica->checks, machine.earned_with(job.job_class));
    score = std::min(score, machine.poco_score);
    if (machine.suspicion.needs_replication()) {
      replica->newcomer = true;
      replica->checks = 0;
    }
  });
  replica->weight = policy.weight(replica->newcomer, score);
  if (replica->votes) job.error_run = 0;
  if (replica->votes) job.error_nodes.clear();
  mark_dirty(slot);
}

void ValidatorState::on(const ReplicaFailed& fact) {
  JobSlot slot = no_slot;
  ReplicaRecord* const replica = find(fact.job, fact.replica, slot);
  if (replica == nullptr || !replica->placed || replica->ended) return;
  JobRecord& job = jobs[slot];
  end_of(*replica);
  replica->may_repeat = fact.may_repeat && config.features().repeats_lost_replicas();
  mark_dirty(slot);
  if (replica->state == ReplicaState::not_needed) return;
  if (fact.timed_out && config.features().measures_speeds() && !job.control_of) {
    replica->struck = true;  // it lowers the node's measured speed instead
  } else if (fact.how != FailureKind::error || !is_experiment(replica->purpose)) {
    // A distorted clock may break a program on a healthy node.
    for_each_machine(*replica,
                     [&](MachineRecord& machine, NodeSlot) { note_error(job, machine, fact.how); });
  }
  // Its owner, site and rack are open to another replica now.
  if (attributes(job) && replica->votes) job.unplaceable = false;
  if (replica->judges) ++job.arbiter_failures;
  switch (fact.how) {
    case FailureKind::error:
      replica->state = ReplicaState::error;
      replica->symptom = fact.symptom;
      if (!replica->votes) break;
      ++job.errors;
      ++job.error_run;
      if (std::find(job.error_nodes.begin(), job.error_nodes.end(), replica->node) ==
          job.error_nodes.end()) {
        job.error_nodes.push_back(replica->node);
      }
      break;
    case FailureKind::no_reply:
      replica->state = ReplicaState::no_reply;
      break;
    case FailureKind::aborted:
    case FailureKind::node_lost:
      replica->state = ReplicaState::not_needed;
      break;
    case FailureKind::bad_proof:
      replica->state = ReplicaState::invalid;
      replica->ground = Ground::bad_proof;
      replica->against = fact.replica;
      break;
  }
}

void ValidatorState::on(const EpochEnded&) {
  ++epochs_to_end;
}

void ValidatorState::drop_old_deadlines() {
  while (!deadlines.empty()) {
    const auto [when, who] = deadlines.front();
    JobSlot slot = no_slot;
    const ReplicaRecord* const replica = find(who.first, who.second, slot);
    if (replica != nullptr && !replica->ended && replica->deadline == when) return;
    std::pop_heap(deadlines.begin(), deadlines.end(), std::greater<>{});
    deadlines.pop_back();
  }
}

void ValidatorState::expire_deadlines() {
  while (!deadlines.empty() && deadlines.front().first <= now) {
    const auto [when, who] = deadlines.front();
    std::pop_heap(deadlines.begin(), deadlines.end(), std::greater<>{});
    deadlines.pop_back();
    JobSlot slot = no_slot;
    ReplicaRecord* const replica = find(who.first, who.second, slot);
    if (replica == nullptr || replica->ended || replica->deadline != when) continue;
    if (!replica->placed) {
      const std::size_t index = who.second.value - 1;
      replica->judges ? spot_checks.give_up(slot, index) : pairing.review_confined(slot, index);
      continue;
    }
    const bool was_needed = replica->state != ReplicaState::not_needed;
    end_of(*replica);
    mark_dirty(slot);
    if (!was_needed) continue;
    replica->state = ReplicaState::no_reply;
    building.emplace_back(CancelReplica{who.first, who.second});
    if (replica->judges) ++jobs[slot].arbiter_failures;
    for_each_machine(*replica, [this, slot](MachineRecord& machine, NodeSlot) {
      note_error(jobs[slot], machine, FailureKind::no_reply);
    });
  }
}

}  // namespace nexa::validator
