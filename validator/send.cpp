// Asking for replicas: on whose nodes, and apart from which others.
#include <algorithm>

#include "validator/state.hpp"

namespace nexa::validator {
namespace {

bool is_for_judge(Purpose purpose) {
  return purpose == Purpose::spot_check || purpose == Purpose::arbitration ||
         purpose == Purpose::arbiter_check || purpose == Purpose::revalidation;
}

bool is_for_vote(Purpose purpose) {
  return purpose == Purpose::work || purpose == Purpose::quorum || purpose == Purpose::audit;
}

}  // namespace

TrustBucket ValidatorState::least_trust(JobRecord& job, Purpose purpose) {
  if (is_for_judge(purpose)) return TrustBucket::trusted;
  if (!is_for_vote(purpose) || config.features().draws_nodes()) return TrustBucket::newcomer;
  const Policy& policy = policy_of(job.rules.policy);
  // Where most nodes have earned trust, newcomers get a small share of the work, however many they
  // are: a crowd of new identities then costs little.
  if (!policy.has_lottery() || !nodes.newcomers_are_guests()) return TrustBucket::newcomer;
  if (job.replicas.empty()) {
    newcomer_tokens += config.newcomer_share_ppm;
    const bool open = newcomer_tokens >= 1'000'000;
    if (open) newcomer_tokens -= 1'000'000;
    return open ? TrustBucket::newcomer : TrustBucket::established;
  }
  return job.open_to_newcomers ? TrustBucket::newcomer : TrustBucket::established;
}

std::span<const core::FaultDomain> ValidatorState::domains_to_avoid(const JobRecord& job,
                                                                    Purpose purpose) {
  std::vector<core::FaultDomain>& avoid = domain_scratch;
  avoid.clear();
  const auto add = [this, &avoid, &job](NodeSlot slot, bool whole) {
    for (const NodeSlot twin : nodes.twins_of(slot)) {
      avoid.push_back(core::FaultDomain::of(nodes.node(twin).id));
    }
    if (!whole) return;
    const NodeRecord& node = nodes.node(slot);
    if ((job.rules.distinct & distinct_owner) != 0) {
      avoid.push_back(core::FaultDomain::of(node.owner));
    }
    if ((job.rules.distinct & distinct_site) != 0) {
      avoid.push_back(core::FaultDomain::of(node.site));
    }
    if ((job.rules.distinct & distinct_rack) != 0 && node.rack.value != 0) {
      avoid.push_back(core::FaultDomain::of(node.rack));
    }
  };
  for (const ReplicaRecord& replica : job.replicas) {
    if (!replica.placed || replica.may_repeat) continue;
    const bool gone = replica.ended && !replica.has_result;
    // Trusted nodes are one tier of few owners: among them only the machine has to be another one.
    const bool whole = (replica.votes || replica.aside == Aside::vote) && !gone &&
                       !(replica.trusted && is_for_judge(purpose));
    add(replica.node, whole);
    for (const NodeSlot node : replica.more_nodes) add(node, whole);
  }
  core::canonicalise(avoid);
  return domain_arena.copy(avoid);
}

bool ValidatorState::avoid_kept_off(const JobRecord& job, SendReplica& wish) {
  if (job.may_use_kept_off || !attributes(job)) return false;
  const SubmitterRecord* const submitter = families.find(job.submitter);
  if (submitter == nullptr) return false;
  std::vector<std::uint32_t>& machines = machine_scratch;
  machines = submitter->kept_off;
  if (const auto family = submitter->families.find(job.program);
      family != submitter->families.end()) {
    for (const LabelledTally& tally : family->second.tallies) {
      if (tally.is_kept_off) machines.push_back(tally.machine);
    }
  }
  const bool is_far = differences.is_far(job);
  if (machines.empty() && !is_far) return false;
  std::vector<core::FaultDomain>& avoid = domain_scratch;
  avoid.assign(wish.avoid.begin(), wish.avoid.end());
  for (const auto& [host_class, members] : classes.members()) {
    if (is_far && differences.is_left_out(job, host_class))
      avoid.push_back(core::FaultDomain::of(host_class));
  }
  if (machines.empty() && avoid.size() == wish.avoid.size()) return false;
  for (const std::uint32_t machine : machines) {
    for (const NodeSlot name : nodes.machines()[machine].nodes) {
      avoid.push_back(core::FaultDomain::of(nodes.node(name).id));
    }
  }
  core::canonicalise(avoid);
  wish.avoid = domain_arena.copy(avoid);
  return true;
}

void ValidatorState::send(JobSlot slot, Purpose purpose, std::optional<std::size_t> about,
                          HostClassRule repeats_at) {
  JobRecord& job = jobs[slot];
  SendReplica wish;
  wish.job = job.id;
  wish.replica = replica_id(job.replicas.size());
  wish.purpose = purpose;
  wish.min_trust = least_trust(job, purpose);
  if (job.replicas.empty()) job.open_to_newcomers = false;
  if (purpose == Purpose::rerun) {
    wish.only_node = nodes.node(job.replicas[*about].node).id;
  } else if (purpose == Purpose::control) {
    wish.only_node = nodes.node(*job.control_of).id;
  } else if (purpose != Purpose::experiment) {
    wish.avoid = domains_to_avoid(job, purpose);
  }
  const bool kept_off = is_for_vote(purpose) && avoid_kept_off(job, wish);
  const bool between_classes = job.cross_mismatch && is_for_judge(purpose);
  std::optional<core::HostClassId> confined_to;
  if (repeats_at != HostClassRule::none) {
    confined_to = pairing.confine_like(job.replicas[*about], repeats_at, wish);
  } else if (has_class_rules(job)) {
    confined_to = pairing.confine(job, wish, is_for_vote(purpose));
  } else if (purpose == Purpose::cross_class || between_classes) {
    wish.other_than = job.host_class;  // such results are compared with a tolerance
  } else if (job.host_class.value != 0) {
    wish.host_class = job.host_class;
  } else if (is_for_vote(purpose) && !job.may_use_suspects &&
             policy_of(job.rules.policy).convicts()) {
    wish.other_than = class_to_avoid();
    if (wish.other_than.value == 0) job.may_use_suspects = true;
  }
  ReplicaRecord& replica = job.add_replica();
  replica.purpose = purpose;
  replica.min_trust = wish.min_trust;
  replica.kept_away = is_for_vote(purpose) && wish.other_than.value != 0;
  replica.kept_off = kept_off;
  replica.votes = is_for_vote(purpose);
  replica.judges = is_for_judge(purpose);
  if (about) replica.against = replica_id(*about);
  replica.confined_to = confined_to;
  replica.repeats_at = repeats_at;
  if (confined_to) pairing.watch_confined(job, job.replicas.size() - 1);
  building.emplace_back(wish);
}

bool ValidatorState::awaits_tie_break(JobSlot slot) {
  constexpr int most_attempts = 4;
  const JobRecord& job = jobs[slot];
  if (job.reopened) return false;
  int attempts = 0;
  std::size_t results = 0;
  Purpose next = Purpose::tie_break;
  for (const ReplicaRecord& replica : job.replicas) {
    // A result that is about to be opened may make it unnecessary.
    if (!replica.ended && replica.state == ReplicaState::committed) return true;
    if (!is_experiment(replica.purpose)) continue;
    if (!replica.ended) return true;
    if (replica.has_result && job.wants_experiment && ++results < most_experiments) {
      next = Purpose::experiment;
      continue;
    }
    if (replica.state != ReplicaState::not_needed || ++attempts == most_attempts) return false;
    if (!replica.placed) next = Purpose::experiment;
  }
  send(slot, next);
  return true;
}

void ValidatorState::cancel_waiting(JobRecord& job, std::size_t index) {
  job.replicas[index].ended = true;
  job.replicas[index].state = ReplicaState::not_needed;
  building.emplace_back(CancelReplica{job.id, replica_id(index)});
}

void ValidatorState::review_after(JobRecord& job, std::size_t index, core::Duration wait) {
  job.replicas[index].deadline = later(now, wait);
  deadlines.push_back({job.replicas[index].deadline, {job.id, replica_id(index)}});
  std::push_heap(deadlines.begin(), deadlines.end(), std::greater<>{});
}

void ValidatorState::cancel_outstanding(JobRecord& job) {
  for (std::size_t i = 0; i < job.replicas.size(); ++i) {
    ReplicaRecord& replica = job.replicas[i];
    if (replica.ended || replica.state == ReplicaState::not_needed) continue;
    if (replica.purpose == Purpose::rerun) continue;
    replica.state = ReplicaState::not_needed;
    if (!replica.placed) replica.ended = true;
    building.emplace_back(CancelReplica{job.id, replica_id(i)});
  }
}

}  // namespace nexa::validator
