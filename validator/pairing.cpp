#include "validator/pairing.hpp"

#include <algorithm>

#include "validator/state.hpp"

namespace nexa::validator {
namespace {

bool is_voter(const ReplicaRecord& replica) {
  return replica.votes && replica.placed && (replica.has_result || !replica.ended);
}

bool has_run_on(const JobRecord& job, NodeSlot slot) {
  return std::any_of(job.replicas.begin(), job.replicas.end(),
                     [slot](const ReplicaRecord& replica) { return replica.node == slot; });
}

bool are_independent(const NodeRecord& a, const NodeRecord& b, std::uint8_t distinct) {
  return a.machine != b.machine && ((distinct & distinct_owner) == 0 || a.owner != b.owner) &&
         ((distinct & distinct_site) == 0 || a.site != b.site) &&
         ((distinct & distinct_rack) == 0 || a.rack.value == 0 || a.rack != b.rack);
}

}  // namespace

void ClassPairing::take_pairing(JobRecord& job) const {
  job.pairing = std::max(job.pairing, job.rules.host_class);
  if (!state_.classes.is_mixed() || !job.replicas.empty()) return;
  const Family* const family = state_.families.find(job.submitter, job.program);
  if (family == nullptr || family->classes.paired_until <= state_.now) return;
  job.pairing = std::max(job.pairing, family->classes.pairing);
}

bool ClassPairing::is_paired(const JobRecord& job) const {
  return job.pairing != HostClassRule::none && state_.classes.is_mixed() &&
         (!job.mixes_classes || job.asks_for_class());
}

bool ClassPairing::diverges(const JobRecord& job) const {
  const Family* const family = state_.families.find(job.submitter, job.program);
  return job.asks_for_class() && family != nullptr && family->classes.diverge();
}

const ReplicaRecord* ClassPairing::anchor_of(const JobRecord& job) const {
  if (!is_paired(job)) return nullptr;
  const ReplicaRecord* first = nullptr;
  bool classes_conflict = false;
  for (std::size_t a = 0; a < job.replicas.size(); ++a) {
    const ReplicaRecord& voter = job.replicas[a];
    if (!is_voter(voter)) continue;
    if (first == nullptr) first = &voter;
    for (std::size_t b = 0; b < job.replicas.size() && voter.has_result; ++b) {
      const ReplicaRecord& other = job.replicas[b];
      if (!other.has_result) continue;
      const bool is_new_support = other.aside != Aside::no && other.state == ReplicaState::revealed;
      if (is_new_support && state_.rounding.rounds_apart(job, a, b)) return &voter;
      classes_conflict |= other.votes && state_.class_of(other) != state_.class_of(voter) &&
                          !state_.rounding.close(job, a, b);
    }
  }
  // The class of a doubted result may belong to its accomplices.
  return (classes_conflict || job.reopened) && !diverges(job) ? nullptr : first;
}

bool ClassPairing::can_supply(const JobRecord& job, core::HostClassId host_class,
                              bool trusted) const {
  core::ShortList<NodeSlot, 4> apart;
  const std::size_t needed = std::max(2U, job.rules.min_quorum);
  const auto completes = [&](NodeSlot slot) {
    const bool is_new = std::all_of(apart.begin(), apart.end(), [&](NodeSlot other) {
      return are_independent(state_.nodes.node(slot), state_.nodes.node(other), job.rules.distinct);
    });
    if (is_new) apart.push_back(slot);
    return apart.size() >= needed;
  };
  for (const ReplicaRecord& replica : job.replicas) {
    if (!replica.placed ||
        !state_.classes.are_alike(state_.class_of(replica), host_class, job.pairing))
      continue;
    if (replica.class_is_exhausted) return false;
    if (is_voter(replica) && completes(replica.node)) return true;
  }
  for (const auto& [other, slots] : state_.classes.members()) {
    if (!state_.classes.are_alike(other, host_class, job.pairing)) continue;
    for (const NodeSlot slot : slots) {
      if (state_.nodes.node(slot).trusted == trusted && state_.nodes.takes_work(slot) &&
          !has_run_on(job, slot) && completes(slot)) {
        return true;
      }
    }
  }
  return false;
}

bool ClassPairing::is_outsider(const JobRecord& job, NodeSlot slot) const {
  return std::all_of(job.replicas.begin(), job.replicas.end(), [&](const ReplicaRecord& one) {
    return !one.placed || are_independent(state_.nodes.node(slot), state_.nodes.node(one.node),
                                          job.rules.distinct);
  });
}

bool ClassPairing::has_node_like(const JobRecord& job, core::HostClassId host_class,
                                 HostClassRule level, bool trusted) const {
  return std::ranges::any_of(state_.classes.members(), [&](const auto& one) {
    return state_.classes.are_alike(one.first, host_class, level) &&
           std::ranges::any_of(one.second, [&](NodeSlot slot) {
             return state_.nodes.node(slot).trusted == trusted && state_.nodes.takes_work(slot) &&
                    is_outsider(job, slot);
           });
  });
}

bool ClassPairing::has_unlike_node(const JobRecord& job, bool must_take_work) const {
  return std::any_of(state_.classes.members().begin(), state_.classes.members().end(),
                     [&](const auto& one) {
                       return !state_.classes.are_alike(one.first, job.host_class, job.pairing) &&
                              std::any_of(one.second.begin(), one.second.end(), [&](NodeSlot slot) {
                                return !state_.nodes.node(slot).trusted &&
                                       (!must_take_work ||
                                        (state_.nodes.takes_work(slot) && is_outsider(job, slot)));
                              });
                     });
}

template <class Predicate>
bool ClassPairing::avoid_classes(SendReplica& wish, Predicate is_avoided) {
  std::vector<core::FaultDomain>& avoid = state_.domain_scratch;
  avoid.assign(wish.avoid.begin(), wish.avoid.end());
  for (const auto& [host_class, slots] : state_.classes.members()) {
    if (is_avoided(host_class)) avoid.push_back(core::FaultDomain::of(host_class));
  }
  if (avoid.size() == wish.avoid.size()) return false;
  core::canonicalise(avoid);
  wish.avoid = state_.domain_arena.copy(avoid);
  return true;
}

core::HostClassId ClassPairing::confine_like(const ReplicaRecord& model, HostClassRule level,
                                             SendReplica& wish) {
  const core::HostClassId own = state_.class_of(model);
  avoid_classes(wish, [&](auto one) { return !state_.classes.are_alike(one, own, level); });
  if (model.trusted) wish.min_trust = TrustBucket::trusted;
  return own;
}

std::optional<core::HostClassId> ClassPairing::confine_to_quorums(const JobRecord& job,
                                                                  SendReplica& wish) {
  std::optional<core::HostClassId> largest;
  std::set<core::HostClassId> too_small;
  for (const auto& [host_class, slots] : state_.classes.members()) {
    const auto is_trusted = [this](NodeSlot slot) { return state_.nodes.node(slot).trusted; };
    if (can_supply(job, host_class, false)) {
      if (!largest || slots.size() > state_.classes.members().at(*largest).size())
        largest = host_class;
    } else if (host_class.value != 0 && !std::all_of(slots.begin(), slots.end(), is_trusted)) {
      // A node of unknown class reports it when it gets its first replica.
      too_small.insert(host_class);
    }
  }
  const auto is_too_small = [&](core::HostClassId one) { return too_small.contains(one); };
  return largest && avoid_classes(wish, is_too_small) ? largest : std::nullopt;
}

std::optional<core::HostClassId> ClassPairing::confine(JobRecord& job, SendReplica& wish,
                                                       bool is_vote) {
  if (wish.only_node) return std::nullopt;
  if (wish.purpose == Purpose::cross_class ||
      (job.cross_mismatch && !is_vote && !is_experiment(wish.purpose))) {
    wish.other_than = job.host_class;
    avoid_classes(wish, [&](auto one) {
      return state_.classes.are_alike(one, job.host_class, job.pairing) ||
             (wish.purpose == Purpose::cross_class && state_.differences.is_left_out(job, one));
    });
    return wish.purpose == Purpose::cross_class ? std::optional(job.host_class) : std::nullopt;
  }
  const bool is_check = is_vote ? wish.purpose == Purpose::audit : !is_experiment(wish.purpose);
  const ReplicaRecord* anchor = anchor_of(job);
  if (is_check && anchor != nullptr && !diverges(job) &&
      !(is_vote && state_.differences.checks_itself(job, state_.class_of(*anchor)))) {
    anchor = nullptr;
  }
  if (anchor != nullptr) {
    const core::HostClassId own = job.host_class = state_.class_of(*anchor);
    const auto is_unlike = [&](auto one) {
      return !state_.classes.are_alike(one, own, job.pairing);
    };
    const bool stands_alone =
        std::all_of(state_.classes.members().begin(), state_.classes.members().end(),
                    [&](const auto& one) { return one.first == own || is_unlike(one.first); });
    if (stands_alone && own.value != 0) {
      wish.host_class = own;
    } else {
      avoid_classes(wish, is_unlike);
    }
    return is_vote ? std::optional(own) : std::nullopt;
  }
  if (is_vote && !job.may_use_suspects) {
    wish.other_than = state_.class_to_avoid();
    job.may_use_suspects = wish.other_than.value == 0;
  }
  const bool is_first = std::none_of(job.replicas.begin(), job.replicas.end(), is_voter);
  if (!is_vote || !is_first || !is_paired(job) || job.mixes_classes) return std::nullopt;
  return confine_to_quorums(job, wish);
}

bool ClassPairing::move_to_other_class(JobRecord& job, const ReplicaRecord& anchor) {
  const core::HostClassId own = state_.class_of(anchor);
  const bool has_other = std::any_of(
      state_.classes.members().begin(), state_.classes.members().end(), [&](const auto& one) {
        return !state_.classes.are_alike(one.first, own, job.pairing) &&
               can_supply(job, one.first, false);
      });
  if (!has_other || job.mixes_classes || job.reopened || anchor.trusted) return false;
  for (ReplicaRecord& replica : job.replicas) {
    if (!is_voter(replica) || !state_.classes.are_alike(state_.class_of(replica), own, job.pairing))
      continue;
    replica.class_is_exhausted = true;
    replica.set_aside(Aside::vote);
  }
  return true;
}

bool ClassPairing::has_absent_node(core::HostClassId host_class) const {
  const auto members = state_.classes.members().find(host_class);
  return members != state_.classes.members().end() &&
         !std::all_of(members->second.begin(), members->second.end(),
                      [this](NodeSlot slot) { return state_.nodes.takes_work(slot); });
}

bool ClassPairing::leaves_small_class(JobRecord& job) {
  const ReplicaRecord* const anchor = anchor_of(job);
  return anchor != nullptr && !can_supply(job, state_.class_of(*anchor), anchor->trusted) &&
         move_to_other_class(job, *anchor);
}

bool ClassPairing::relax_class(JobRecord& job) {
  const ReplicaRecord* const anchor = anchor_of(job);
  if (anchor != nullptr && move_to_other_class(job, *anchor)) return true;
  if (job.mixes_classes || (anchor != nullptr && job.asks_for_class())) return false;
  job.mixes_classes = true;
  for (ReplicaRecord& replica : job.replicas) {
    if (replica.aside == Aside::judge) job.no_arbiter = false;
    replica.take_back();
  }
  return true;
}

void ClassPairing::watch_confined(JobRecord& job, std::size_t index) {
  constexpr core::Duration between_looks = core::seconds(60);
  state_.review_after(job, index, between_looks);
}

void ClassPairing::review_confined(JobSlot slot, std::size_t index) {
  JobRecord& job = state_.jobs[slot];
  ReplicaRecord& replica = job.replicas[index];
  const ReplicaRecord* const anchor = anchor_of(job);
  // The nodes that take work may be too small for the job, which the validator cannot see.
  constexpr std::uint8_t reviews_per_hour = 60;
  replica.reviews = std::min<std::uint8_t>(replica.reviews + 1, reviews_per_hour);
  const bool is_overdue = replica.reviews == reviews_per_hour;
  bool is_stuck = false;
  if (replica.is_repeat()) {
    is_stuck = is_overdue || !has_node_like(job, *replica.confined_to, replica.repeats_at,
                                            replica.min_trust == TrustBucket::trusted);
  } else if (replica.purpose == Purpose::cross_class) {
    is_stuck = is_overdue || !has_unlike_node(job, true);
  } else if (anchor == nullptr) {
    is_stuck = !can_supply(job, replica.confined_to.value_or(core::HostClassId{}), false);
  } else if (state_.class_of(*anchor) != replica.confined_to) {
    is_stuck = true;
  } else if (!can_supply(job, state_.class_of(*anchor), anchor->trusted)) {
    is_stuck = relax_class(job);
  } else {
    is_stuck = is_overdue && has_absent_node(state_.class_of(*anchor)) &&
               move_to_other_class(job, *anchor);
  }
  if (!is_stuck) return watch_confined(job, index);
  state_.cancel_waiting(job, index);
  state_.mark_dirty(slot);
}

}  // namespace nexa::validator
