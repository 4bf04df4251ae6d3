// The trusted tier as arbiter, V4: it decides against any majority, and is itself looked at.
#include <algorithm>
#include <bit>

#include "validator/policies/vote.hpp"
#include "validator/state.hpp"

namespace nexa::validator {
namespace {

/// The judges that agree with more judges than any others do.
struct Majority {
  std::size_t judge = 0;  ///< one of them: smallest digest, then replica
  int size = 0;
  bool strict = false;
};

Majority majority_of_judges(const Case& results) {
  ResultMask judges = 0;
  for (std::size_t i = results.voting; i < results.votes.size(); ++i) judges |= mask_of(i);
  Majority best;
  ResultMask best_group = 0;
  for (std::size_t i = results.voting; i < results.votes.size(); ++i) {
    const ResultMask group = results.equality.row(i) & judges;
    const int size = std::popcount(group);
    const Vote& vote = results.votes[i];
    const Vote& old = results.votes[best.judge];
    const bool smaller =
        vote.digest < old.digest || (vote.digest == old.digest && vote.replica < old.replica);
    if (size > best.size || (size == best.size && smaller)) {
      best.strict = size > best.size || (best.strict && group == best_group);
      best.judge = i;
      best.size = size;
      best_group = group;
    } else if (size == best.size && group != best_group) {
      best.strict = false;
    }
  }
  return best;
}

}  // namespace

bool ValidatorState::bench_is_sitting(const JobRecord& job) {
  if (job.no_arbiter) return false;
  return std::any_of(job.replicas.begin(), job.replicas.end(), [](const ReplicaRecord& replica) {
    return replica.judges && replica.state != ReplicaState::not_needed;
  });
}

void ValidatorState::arbitrate(JobSlot slot) {
  JobRecord& job = jobs[slot];
  for (std::size_t i = 0; i < job.replicas.size(); ++i) {
    if (!job.replicas[i].placed && !job.replicas[i].ended) cancel_waiting(job, i);
  }
  send(slot, Purpose::arbitration);
}

void ValidatorState::fail_or_arbitrate(JobSlot slot, FailedBecause why) {
  const JobRecord& job = jobs[slot];
  const bool blames_job = why == FailedBecause::poison || why == FailedBecause::too_many_errors ||
                          (why == FailedBecause::nondeterministic && !is_labelled(job));
  const bool was_tried = std::any_of(job.replicas.begin(), job.replicas.end(), [](const auto& one) {
    return one.trusted && !is_experiment(one.purpose) && one.state != ReplicaState::not_needed;
  });
  const bool may_try = config.features().arbitrates_failures() && attributes(job) &&
                       has_arbiter(job) && !job.reopened;
  const bool has_used_up_nodes = why == FailedBecause::unplaceable && job.errors > 0 &&
                                 config.features().arbitrates_without_nodes();
  if ((blames_job || has_used_up_nodes) && may_try && !was_tried) return arbitrate(slot);
  fail(slot, Outcome::failed, why);
}

void ValidatorState::hear_empty_bench(JobSlot slot) {
  JobRecord& job = jobs[slot];
  const bool confirms_failure =
      config.features().arbitrates_failures() && reason_to_stop(job) != FailedBecause::none &&
      std::any_of(job.replicas.begin(), job.replicas.end(), [](const ReplicaRecord& replica) {
        return replica.judges && replica.state == ReplicaState::error;
      });
  if (has_arbiter(job) && !confirms_failure) return send(slot, Purpose::arbitration);
  job.no_arbiter = true;
  mark_dirty(slot);
}

bool ValidatorState::family_is_in_doubt(const JobRecord& job) const {
  // A job with two equally likely results passes so many comparisons one time in sixteen.
  constexpr std::uint32_t agreements_needed = 4;
  if (!config.features().guards_labels() || !attributes(job) || job.reopened) return false;
  const Family* const family = families.find(job.submitter, job.program);
  return family != nullptr && family->lost > 0 && !family->is_nondeterministic(now) &&
         family->arbiters_agreed < agreements_needed;
}

void ValidatorState::hear_bench(JobSlot slot) {
  JobRecord& job = jobs[slot];
  const auto runs = [](const ReplicaRecord& replica) { return replica.judges && !replica.ended; };
  if (std::any_of(job.replicas.begin(), job.replicas.end(), runs)) return;
  const Case results = gather(job, true);
  const std::size_t judges = results.votes.size() - results.voting;
  if (judges == 0) return hear_empty_bench(slot);
  const Majority majority = majority_of_judges(results);
  const bool may_ask = judges < config.max_arbiters && !job.no_second_arbiter &&
                       job.arbiter_failures < most_arbiter_failures;
  const ResultMask voting = results.voting == 0 ? 0 : ~ResultMask{0} >> (64 - results.voting);
  if (judges == 1) {
    const ResultMask supporters = results.equality.row(majority.judge) & voting;
    const bool conflict = supporters != voting;
    const bool is_close_to_another =
        rounding.has_support_within_rounding(job, results.votes[majority.judge].entry);
    bool wants_second = conflict && supporters == 0 && !is_close_to_another;
    if (conflict && !wants_second && !job.arbiter_drawn) {
      const ReplicaRecord& judge = job.replicas[results.votes[majority.judge].entry];
      wants_second =
          lottery.draw(job.id, results.votes[majority.judge].replica, nodes.node(judge.node).id) <
              threshold_of_ppm(config.arbiter_check_ppm) ||
          family_is_in_doubt(job);
    }
    job.arbiter_drawn = true;
    if (wants_second && may_ask) return send(slot, Purpose::arbiter_check);
    // Such a job gives another answer each time, and no answer of it proves another one wrong.
    if (wants_second && results.votes.size() >= 3 && no_two_agree(results)) {
      return fail(slot, Outcome::failed, FailedBecause::no_agreement);
    }
  } else if (majority.size < 2 || !majority.strict) {
    const bool is_hopeless = attributes(job) && no_two_agree(results);
    if (may_ask && !is_hopeless) return send(slot, Purpose::arbiter_check);
    return fail(slot, Outcome::failed, FailedBecause::arbiters_disagree);
  }
  const Agreement agreement = agree(results.votes, results.equality, mask_of(majority.judge));
  // A revision needs no quorum: failing it would keep the result that the arbiter contradicts.
  if (!job.reopened && misses_strict_quorum(job.rules, results.votes, agreement.members)) {
    return complete_quorum(slot, may_ask);
  }
  const bool all_agree = (agreement.members & voting) == voting;
  settle(slot, results,
         {.rule = all_agree ? Rule::spot_check : Rule::arbiter,
          .canonical = agreement.canonical,
          .members = agreement.members,
          .judge = majority.judge,
          .others_are_wrong = true});
}

}  // namespace nexa::validator
