#include "validator/class_differences.hpp"

#include <algorithm>
#include <memory>

#include "validator/state.hpp"

namespace nexa::validator {
namespace {

constexpr core::Duration between_findings = core::seconds(86'400);
constexpr int most_repeats = 2;
constexpr std::size_t most_left_out = 256;

bool is_evidence(const ReplicaRecord& replica) {
  return replica.has_result && replica.ground != Ground::expelled &&
         replica.purpose != Purpose::rerun && !is_experiment(replica.purpose);
}

void mark_as_apart(JobRecord& job, std::size_t a, std::size_t b) {
  PairRecord apart{.a = static_cast<std::uint8_t>(a), .b = static_cast<std::uint8_t>(b)};
  apart.is_rounding = apart.is_unjudged = apart.is_far = true;
  job.pairs.push_back(apart);
}

}  // namespace

const ClassEvidence* ClassDifferences::evidence_on(const JobRecord& job) const {
  if (!state_.classes.is_mixed() || job.asks_for_class() ||
      !state_.config.features().repeats_class_differences()) {
    return nullptr;
  }
  const Family* const family = state_.families.find(job.submitter, job.program);
  return family != nullptr && family->classes.is_far && state_.now < family->classes.paired_until
             ? &family->classes
             : nullptr;
}

bool ClassDifferences::is_majority(core::HostClassId host_class, HostClassRule level) const {
  return state_.classes.share_ppm(host_class, level) > 500'000;
}

bool ClassDifferences::checks_itself(const JobRecord& job, core::HostClassId host_class) const {
  const ClassEvidence* const known = evidence_on(job);
  return known != nullptr && is_majority(host_class, known->pairing);
}

bool ClassDifferences::leaves_out(const ClassEvidence& known, core::HostClassId host_class) const {
  return std::ranges::any_of(known.left_out, [&](const ClassEvidence::LeftOut& one) {
    return state_.classes.are_alike(one.host_class, host_class, one.level);
  });
}

bool ClassDifferences::is_left_out(const JobRecord& job, core::HostClassId host_class) const {
  const ClassEvidence* const known = evidence_on(job);
  return known != nullptr && leaves_out(*known, host_class);
}

std::vector<core::JobId> ClassDifferences::families_closed_to(core::HostClassId host_class) const {
  std::vector<core::JobId> jobs;
  for (const auto& [user, submitter] : state_.families.submitters()) {
    for (const auto& [program, family] : submitter.families) {
      if (state_.now < family.classes.paired_until && leaves_out(family.classes, host_class))
        jobs.push_back(family.classes.learned_from);
    }
  }
  return jobs;
}

bool ClassDifferences::follows_classes(const JobRecord& job, std::size_t loser,
                                       std::size_t canonical, HostClassRule level) const {
  int winners = 0;
  for (std::size_t i = 0; i < job.replicas.size(); ++i) {
    if (!is_evidence(job.replicas[i])) continue;
    const auto is_like = [&](std::size_t other) {
      return state_.classes.are_alike(state_.class_of(job.replicas[i]),
                                      state_.class_of(job.replicas[other]), level);
    };
    const bool wins = state_.rounding.close(job, i, canonical) && !is_unjudged(job, i, canonical);
    // Several classes agree against this one, or one of the two disagrees with itself.
    if (wins != is_like(canonical) || (is_like(loser) && !state_.rounding.close(job, i, loser)))
      return false;
    if (wins) winners += job.replicas[i].trusted ? 2 : 1;
  }
  return winners >= 2;
}

/// All results of the loser's class are known to agree.
ClassDifferences::Repeat ClassDifferences::get_repeat(JobSlot slot, std::size_t loser,
                                                      HostClassRule level) {
  const JobRecord& job = state_.jobs[slot];
  const ReplicaRecord& lost = job.replicas[loser];
  const core::HostClassId own = state_.class_of(lost);
  const auto keeps_its_class = [this](const ReplicaRecord& replica) {
    return state_.nodes.node(replica.node).host_class == state_.class_of(replica);
  };
  int repeats = 0;
  bool has_twin = false;
  for (const ReplicaRecord& other : job.replicas) {
    const bool is_alike =
        is_evidence(other) && state_.classes.are_alike(state_.class_of(other), own, level);
    if (!other.is_repeat() || !state_.classes.are_alike(*other.confined_to, own, level)) {
      has_twin = has_twin || (is_alike && keeps_its_class(other) && keeps_its_class(lost) &&
                              !state_.share_a_domain(job.rules, lost, other));
      continue;
    }
    if (is_alike) return Repeat::confirms;
    if (!other.ended) return Repeat::awaited;
    repeats += other.placed ? 1 : most_repeats;
  }
  const bool is_routine = checks_itself(job, own);
  if (!is_routine && state_.now < state_.nodes.machine_of(lost.node).next_class_finding)
    return Repeat::impossible;
  // A replica that has already agreed counts only if no other node is left: it may be an
  // accomplice.
  if (!state_.pairing.has_node_like(job, own, level, lost.trusted))
    return has_twin ? Repeat::confirms : Repeat::impossible;
  if (repeats >= most_repeats || job.replicas.size() >= max_results) return Repeat::impossible;
  state_.send(slot, Purpose::cross_class, loser, level);
  return Repeat::awaited;
}

bool ClassDifferences::awaits_repeats(JobSlot slot, std::size_t canonical) {
  JobRecord& job = state_.jobs[slot];
  if (job.results < 2 || !state_.classes.is_mixed() || !state_.has_class_rules(job) ||
      !state_.config.features().repeats_class_differences() || job.asks_for_class()) {
    return false;
  }
  const core::HostClassId won = state_.class_of(job.replicas[canonical]);
  bool waits = false;
  for (std::size_t i = 0; i < job.replicas.size(); ++i) {
    const ReplicaRecord& loser = job.replicas[i];
    if (!is_evidence(loser) || loser.is_repeat() || loser.state == ReplicaState::invalid ||
        state_.rounding.close(job, i, canonical)) {
      continue;
    }
    const core::HostClassId lost = state_.class_of(loser);
    if (lost.value == 0 || won.value == 0 || lost == won) continue;
    const HostClassRule level = state_.classes.first_difference(lost, won);
    // This replica has started before its class was left out.
    const Repeat repeat = is_left_out(job, lost) && !is_left_out(job, won) ? Repeat::confirms
                          : follows_classes(job, i, canonical, level) ? get_repeat(slot, i, level)
                                                                      : Repeat::impossible;
    waits = waits || repeat == Repeat::awaited;
    if (repeat != Repeat::confirms) continue;
    excuse(job, i, canonical, level);
    learn(job, i, level);
  }
  // The verdict shows its draw.
  if (waits && state_.fresh_draw && !job.draw)
    job.draw = std::make_unique<Draw>(*state_.fresh_draw);
  return waits;
}

void ClassDifferences::excuse(JobRecord& job, std::size_t loser, std::size_t canonical,
                              HostClassRule level) {
  const core::HostClassId lost = state_.class_of(job.replicas[loser]);
  for (std::size_t i = 0; i < job.replicas.size(); ++i) {
    ReplicaRecord& replica = job.replicas[i];
    if (!is_evidence(replica) || !state_.rounding.close(job, i, loser) ||
        !state_.classes.are_alike(state_.class_of(replica), lost, level)) {
      continue;
    }
    for (std::size_t winner = 0; winner < job.replicas.size(); ++winner) {
      if (job.replicas[winner].has_result && state_.equal(job, winner, canonical))
        mark_as_apart(job, i, winner);
    }
    if (replica.votes) replica.set_aside(Aside::vote);
  }
}

void ClassDifferences::learn(const JobRecord& job, std::size_t loser, HostClassRule level) {
  const ReplicaRecord& replica = job.replicas[loser];
  const core::HostClassId lost = state_.class_of(replica);
  if (is_left_out(job, lost)) return;
  ClassEvidence& known = state_.families.family(job.submitter, job.program, state_.now).classes;
  known.pair_by(level, job.id, state_.now, state_.config.evidence_memory);
  known.is_far = true;
  if (is_majority(lost, level) || replica.trusted || known.left_out.size() == most_left_out) return;
  known.left_out.push_back({lost, level});
  state_.nodes.machine_of(replica.node).next_class_finding = later(state_.now, between_findings);
  for (const auto& [host_class, nodes] : state_.classes.members()) {
    if (state_.classes.are_alike(host_class, lost, level)) recompute_results_of(job, host_class);
  }
}

void ClassDifferences::recompute_results_of(const JobRecord& job, core::HostClassId host_class) {
  for (const NodeSlot node : state_.classes.members().at(host_class)) {
    for (const VestEntry& entry : state_.nodes.machine_of(node).window.entries()) {
      const JobRecord& earlier = state_.jobs[entry.job];
      if (earlier.submitter != job.submitter || earlier.program != job.program ||
          earlier.canonical != replica_id(entry.replica) || earlier.reopened) {
        continue;
      }
      state_.reopen(entry.job, entry.replica);
      if (earlier.reopened) state_.mark_dirty(entry.job);
    }
  }
}

}  // namespace nexa::validator
