#include "validator/rounding.hpp"

#include <algorithm>

#include "validator/state.hpp"

namespace nexa::validator {
namespace {

constexpr core::Duration between_reruns = core::seconds(86'400);

bool is_rounding_pair(const JobRecord& job, std::size_t a, std::size_t b) {
  return std::any_of(job.pairs.begin(), job.pairs.end(), [a, b](const PairRecord& pair) {
    return pair.is_rounding && !pair.equal &&
           ((pair.a == a && pair.b == b) || (pair.a == b && pair.b == a));
  });
}

bool can_confirm(const JobRecord& job, std::size_t witness, std::size_t index) {
  return job.replicas[witness].ground != Ground::expelled && !is_unjudged(job, witness, index);
}

/// Whether `holds` is true of the index of any replica with a result.
template <class Predicate>
bool any_result(const JobRecord& job, Predicate holds) {
  for (std::size_t i = 0; i < job.replicas.size(); ++i) {
    if (job.replicas[i].has_result && holds(i)) return true;
  }
  return false;
}

}  // namespace

bool RoundingRules::close(const JobRecord& job, std::size_t a, std::size_t b) const {
  return state_.equal(job, a, b) || is_rounding_pair(job, a, b);
}

bool RoundingRules::rounds_apart(const JobRecord& job, std::size_t a, std::size_t b) const {
  return is_rounding_pair(job, a, b) &&
         state_.class_of(job.replicas[a]) != state_.class_of(job.replicas[b]);
}

bool RoundingRules::has_support_within_rounding(const JobRecord& job, std::size_t index) const {
  return any_result(job, [&](std::size_t other) {
    return rounds_apart(job, index, other) && can_confirm(job, other, index);
  });
}

bool RoundingRules::is_confirmed_by_unlike(const JobRecord& job, std::size_t index) const {
  return any_result(job, [&](std::size_t i) {
    return close(job, i, index) && can_confirm(job, i, index) &&
           !state_.classes.are_alike(state_.class_of(job.replicas[i]),
                                     state_.class_of(job.replicas[index]), job.pairing);
  });
}

void RoundingRules::set_aside_judges(JobRecord& job) const {
  for (std::size_t j = 0; j < job.replicas.size(); ++j) {
    ReplicaRecord& judge = job.replicas[j];
    if (!judge.judges || !judge.has_result) continue;
    const auto has_equal = [&](std::size_t i) {
      return i != j && (job.replicas[i].votes || job.replicas[i].judges) && state_.equal(job, i, j);
    };
    // A judge that overturns a verdict decides by itself: the votes may not reach a quorum again.
    if (any_result(job, has_equal) || (job.reopened && !close(job, j, job.canonical.value - 1)))
      continue;
    if (any_result(job, [&](auto i) { return job.replicas[i].votes && rounds_apart(job, i, j); })) {
      judge.set_aside(Aside::judge);
      job.no_arbiter = true;
      job.replicated = job.replicated || !has_support_within_rounding(job, j);
    } else if (any_result(job, [&](auto i) {
                 return i < j && job.replicas[i].judges && rounds_apart(job, i, j);
               })) {
      judge.set_aside(Aside::second_judge);
      job.no_second_arbiter = true;
    }
  }
  // The votes that are left choose among the results that such a judge does not contradict.
  for (std::size_t v = 0; v < job.replicas.size(); ++v) {
    const auto contradicts = [&](std::size_t j) {
      return job.replicas[j].aside == Aside::judge && !close(job, v, j);
    };
    ReplicaRecord& voter = job.replicas[v];
    if (voter.votes && voter.has_result && any_result(job, contradicts)) {
      voter.set_aside(Aside::vote);
    }
  }
}

void RoundingRules::set_aside_one_of(JobRecord& job, std::size_t a, std::size_t b) const {
  job.pairing =
      std::max(job.pairing, state_.classes.first_difference(state_.class_of(job.replicas[a]),
                                                            state_.class_of(job.replicas[b])));
  const bool is_audit = job.replicas[b].purpose == Purpose::audit && job.phase == JobPhase::open;
  if (is_audit || job.replicas[a].state == ReplicaState::valid) {
    job.replicas[b].set_aside(Aside::vote);
    if (is_audit && !is_unjudged(job, a, b) && ValidatorState::lone_replica(job))
      job.replicated = false;
    return;
  }
  const auto prospects = [&](std::size_t index) {
    const ReplicaRecord& replica = job.replicas[index];
    const bool is_confirmed = any_result(job, [&](std::size_t other) {
      return other != index && job.replicas[other].votes && state_.equal(job, index, other);
    });
    return std::tuple(state_.pairing.can_supply(job, state_.class_of(replica), replica.trusted),
                      is_confirmed,
                      state_.classes.share_ppm(state_.class_of(replica), job.pairing));
  };
  job.replicas[prospects(b) > prospects(a) ? a : b].set_aside(Aside::vote);
}

void RoundingRules::set_aside_unlike_results(JobRecord& job) {
  const auto is_rounding = [](const PairRecord& pair) { return pair.is_rounding; };
  if (job.mixes_classes || std::none_of(job.pairs.begin(), job.pairs.end(), is_rounding)) return;
  set_aside_judges(job);
  for (const PairRecord& pair : job.pairs) {
    if (job.replicas[pair.a].votes && job.replicas[pair.b].votes &&
        rounds_apart(job, pair.a, pair.b)) {
      set_aside_one_of(job, std::min(pair.a, pair.b), std::max(pair.a, pair.b));
    }
  }
}

bool RoundingRules::upholds_within_rounding(JobSlot slot, const Case& results) {
  const JobRecord& job = state_.jobs[slot];
  const std::size_t canonical = job.canonical.value - 1;
  const bool is_upheld = any_result(job, [&](std::size_t i) {
    return job.replicas[i].state == ReplicaState::revealed && job.replicas[i].aside != Aside::no &&
           rounds_apart(job, i, canonical) && can_confirm(job, i, canonical);
  });
  if (!is_upheld || !job.replicas[canonical].votes || !results.equality.is_unanimous())
    return false;
  const auto* const vote = std::find_if(results.votes.begin(), results.votes.end(),
                                        [&](const Vote& one) { return one.entry == canonical; });
  state_.settle(slot, results,
                {.rule = job.rule,
                 .canonical = static_cast<std::size_t>(vote - results.votes.begin()),
                 .members = all_results(results.votes.size()),
                 .judge = std::nullopt,
                 .others_are_wrong = true});
  return true;
}

std::optional<Finding> RoundingRules::excuse_by_class(const JobRecord& job, std::size_t index,
                                                      std::size_t canonical) const {
  if (!state_.has_class_rules(job)) return std::nullopt;
  const ReplicaRecord& replica = job.replicas[index];
  const core::HostClassId other = state_.class_of(job.replicas[canonical]);
  const auto is_far = [&](const PairRecord& pair) {
    return pair.is_far && pair.a == index && pair.b == canonical;
  };
  if (std::ranges::any_of(job.pairs, is_far))
    return Finding{ReplicaState::valid, Ground::host_class, replica_id(canonical)};
  if (is_rounding_pair(job, index, canonical)) {
    const std::vector<Loss>& losses = state_.nodes.machine_of(replica.node).suspicion.losses;
    const bool has_lost = std::any_of(losses.begin(), losses.end(), [&job](const Loss& loss) {
      return loss.evidence == Evidence::outvoted && loss.submitter == job.submitter &&
             loss.program == job.program && loss.job != job.id;
    });
    if (state_.class_of(replica) == other && has_lost) return std::nullopt;
    return Finding{ReplicaState::valid, Ground::rounding, replica_id(canonical)};
  }
  if (!may_be_chaos(job, index, canonical)) return std::nullopt;
  return Finding{ReplicaState::inconclusive, Ground::undecided, replica_id(canonical)};
}

bool RoundingRules::may_be_chaos(const JobRecord& job, std::size_t a, std::size_t b) const {
  const Family* const family = state_.families.find(job.submitter, job.program);
  return job.asks_for_class() && (family == nullptr || !family->classes.have_agreed) &&
         !state_.classes.are_alike(state_.class_of(job.replicas[a]),
                                   state_.class_of(job.replicas[b]), job.pairing) &&
         !close(job, a, b);
}

void RoundingRules::learn_from_classes(JobRecord& job) {
  const std::size_t canonical = job.canonical.value - 1;
  const core::HostClassId own = state_.class_of(job.replicas[canonical]);
  std::optional<core::HostClassId> diverged;
  for (std::size_t i = 0; i < job.replicas.size(); ++i) {
    const ReplicaRecord& replica = job.replicas[i];
    if (!replica.has_result) continue;
    const bool is_rounding =
        replica.state == ReplicaState::valid && rounds_apart(job, i, canonical);
    job.confirmed_within_rounding |=
        is_rounding && replica.trusted && can_confirm(job, i, canonical);
    if (state_.class_of(replica) == own) continue;
    ClassEvidence& known = state_.families.family(job.submitter, job.program, state_.now).classes;
    if (is_rounding && replica.ground != Ground::host_class) {
      known.pair_by(state_.classes.first_difference(state_.class_of(replica), own), job.id,
                    state_.now, state_.config.evidence_memory);
    }
    const auto repeats_it = [&](std::size_t other) {
      return other != i && state_.equal(job, i, other);
    };
    if (may_be_chaos(job, i, canonical) && replica.votes && any_result(job, repeats_it)) {
      diverged = state_.class_of(replica);
    } else if (close(job, i, canonical) && (!known.is_far || known.paired_until <= state_.now) &&
               !state_.classes.are_alike(state_.class_of(replica), own, job.pairing)) {
      known.have_agreed = true;
    }
  }
  if (diverged) state_.note_divergence(job, *diverged);
  // A spot check or an audit takes the place of a cross-class check, and clears a class as well.
  const bool is_doubted =
      own.value < state_.host_classes.size() && state_.host_classes[own.value].mismatches > 0;
  if (is_doubted && !job.cross_counted && state_.pairing.is_paired(job) &&
      is_confirmed_by_unlike(job, canonical)) {
    job.host_class = own;
    state_.note_sample(job, true);
  }
}

void RoundingRules::ask_to_repeat(JobSlot slot) {
  JobRecord& job = state_.jobs[slot];
  for (std::size_t i = 0; i < job.replicas.size(); ++i) {
    const ReplicaRecord& replica = job.replicas[i];
    if (replica.ground != Ground::rounding || replica.struck || !replica.more_nodes.empty() ||
        state_.class_of(replica) != state_.class_of(job.replicas[job.canonical.value - 1])) {
      continue;
    }
    MachineRecord& machine = state_.nodes.machine_of(replica.node);
    if (state_.now < machine.next_rerun || machine.expelled) continue;
    machine.next_rerun = later(state_.now, between_reruns);
    state_.screen(machine, job.submitter);
    state_.send(slot, Purpose::rerun, i);
  }
}

void RoundingRules::blame_unrepeated(JobSlot slot, std::size_t rerun) {
  JobRecord& job = state_.jobs[slot];
  const std::size_t first = job.replicas[rerun].against.value - 1;
  ReplicaRecord& replica = job.replicas[first];
  if (replica.ground != Ground::rounding || state_.equal(job, rerun, first)) return;
  replica.struck = true;
  state_.nodes.machine_of(replica.node).next_rerun = {};
  state_.attribute_mismatch(state_.jobs[slot], first, replica.node);
}

ClassNote RoundingRules::class_note(const JobRecord& job) const {
  ClassNote note;
  if (!state_.has_class_rules(job)) return note;
  if (job.cross_checked && !job.cross_counted) note.skipped = SkippedCheck::cross_class;
  const auto is_spot_check = [](const auto& one) { return one.purpose == Purpose::spot_check; };
  if (std::any_of(job.replicas.begin(), job.replicas.end(), is_spot_check) &&
      !any_result(job, [&job](std::size_t i) {
        return job.replicas[i].trusted && !job.replicas[i].votes;
      })) {
    note.skipped = SkippedCheck::spot_check;
  }
  if (state_.pairing.is_paired(job)) note.pairing = job.pairing;
  const Family* const family = state_.families.find(job.submitter, job.program);
  if (family != nullptr && state_.now < family->classes.paired_until) {
    note.learned_from = family->classes.learned_from;
  }
  note.is_contradicted = job.cross_mismatch && !job.is_final() && job.canonical.value != 0 &&
                         !is_confirmed_by_unlike(job, job.canonical.value - 1);
  note.diverges = state_.pairing.diverges(job);
  return note;
}

}  // namespace nexa::validator
