#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "tests/validator/desk.hpp"

namespace nexa::validator::strict_quorum_test {
namespace {

using test::Desk;
using test::Wish;

constexpr std::uint32_t first_arbiter = 100;

Redundancy strict(RedundancyPolicy policy, std::uint32_t quorum) {
  Redundancy rules = test::rules_of(policy, 1, quorum);
  rules.strict_quorum = true;
  return rules;
}

/// Runs a job on nodes 1, 2, …, which give `answers`, and on arbiters, which answer 0. Returns the
/// number of valid replicas.
std::uint32_t run_job(Desk& desk, std::uint32_t job, const Redundancy& rules,
                      const std::vector<std::uint64_t>& answers, std::uint32_t arbiters) {
  desk.submit(job, rules);
  std::uint32_t voters = 0;
  std::uint32_t judges = 0;
  desk.run(
      [&](const Wish& wish) {
        if (wish.send.min_trust == TrustBucket::trusted) {
          return judges < arbiters ? first_arbiter + judges++ : UINT32_MAX;
        }
        return voters < answers.size() ? ++voters : UINT32_MAX;
      },
      [&](const Wish&, std::uint32_t node) {
        return node < first_arbiter ? answers[node - 1] : 0;
      });
  desk.validator.check();
  const auto& replicas = desk.verdicts.at(job).replicas;
  return static_cast<std::uint32_t>(std::count_if(
      replicas.begin(), replicas.end(),
      [](const ReplicaVerdict& replica) { return replica.state == ReplicaState::valid; }));
}

TEST(StrictQuorum, HoldsForNodesWithALongRecordUnderEveryPolicy) {
  const std::vector<std::uint64_t> honest(8, 0);
  for (const auto policy : {RedundancyPolicy::adaptive, RedundancyPolicy::arbitrated,
                            RedundancyPolicy::boinc_adaptive, RedundancyPolicy::iexec_poco}) {
    SCOPED_TRACE(name_of(policy));
    Desk desk(test::quiet());
    desk.join(1, 8);
    const std::uint32_t job = desk.earn(1, 1, 2, 400, Redundancy{});
    EXPECT_EQ(run_job(desk, job, test::rules_of(policy), honest, 0), 1U);
    EXPECT_EQ(run_job(desk, job + 1, strict(policy, 2), honest, 0), 2U);
    EXPECT_EQ(run_job(desk, job + 2, strict(policy, 3), honest, 0), 3U);
    EXPECT_EQ(run_job(desk, job + 3, strict(policy, 2), {0}, 0), 0U);
  }
}

TEST(StrictQuorum, AnArbiterThatContradictsAllVotesNeedsASecondResult) {
  const auto valid = [](const Redundancy& rules, const std::vector<std::uint64_t>& answers) {
    ValidatorConfig config;
    config.newcomer_spot_check_ppm = 1'000'000;
    Desk desk(config);
    desk.join(1, 3);
    desk.join(first_arbiter, first_arbiter, true);
    return run_job(desk, 1, rules, answers, 1);
  };
  EXPECT_EQ(valid(test::rules_of(RedundancyPolicy::arbitrated), {1, 1, 0}), 1U);
  EXPECT_EQ(valid(strict(RedundancyPolicy::arbitrated, 2), {1, 1, 0}), 2U);
  EXPECT_EQ(valid(strict(RedundancyPolicy::arbitrated, 2), {1, 1}), 0U);
}

/// Runs a job for each way in which five nodes can give three different answers.
void expect_quorum_or_failure(const Redundancy& rules, RuleSet rule_set, std::uint32_t arbiters) {
  ValidatorConfig config;
  config.rule_set = rule_set;
  config.newcomer_spot_check_ppm = 500'000;
  std::uint32_t accepted = 0;
  for (std::uint32_t job = 0; job < 243; ++job) {
    Desk desk(config);
    desk.join(1, 5);
    desk.join(first_arbiter, first_arbiter + arbiters - 1, true);
    const std::uint32_t valid = run_job(
        desk, job, rules, {job % 3, job / 3 % 3, job / 9 % 3, job / 27 % 3, job / 81}, arbiters);
    if (desk.verdicts.at(job).verdict.outcome != Outcome::accepted) continue;
    ++accepted;
    ASSERT_GE(valid, rules.min_quorum) << "job " << job << ", arbiters " << arbiters;
  }
  // iExec needs seven newcomers to agree.
  EXPECT_EQ(accepted == 0, rules.policy == RedundancyPolicy::iexec_poco);
}

TEST(StrictQuorum, NoCombinationOfAnswersIsAcceptedWithFewerResults) {
  for (std::size_t index = 0; index < redundancy_policy_names.size(); ++index) {
    const auto policy = static_cast<RedundancyPolicy>(index);
    SCOPED_TRACE(name_of(policy));
    for (const RuleSet rule_set :
         {RuleSet::strikes, RuleSet::attribution, RuleSet::lottery, RuleSet::measured}) {
      for (const std::uint32_t arbiters : {0U, 1U, 2U}) {
        expect_quorum_or_failure(strict(policy, 2), rule_set, arbiters);
        expect_quorum_or_failure(strict(policy, 3), rule_set, arbiters);
      }
    }
  }
}

}  // namespace
}  // namespace nexa::validator::strict_quorum_test
