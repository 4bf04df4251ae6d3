// What ends by time, and what waits while nexad can store nothing.
#include <gtest/gtest.h>

#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::lifetimes_test {
namespace {

constexpr core::Duration day = core::seconds(86'400);

std::string adaptive_under(const std::string& rules) {
  std::string setup = four_nodes;
  const std::string policy = "policy: fixed, target_nresults: 2, min_quorum: 2, trusted_tier: hpc";
  return setup.replace(setup.find(policy), policy.size(), "policy: adaptive, rules: " + rules);
}

std::size_t live_jobs_after(TestCluster& cluster, core::Duration time) {
  EXPECT_TRUE(cluster.tell_at(cluster.time() + time, Compacted{}));
  return cluster->jobs().size();
}

TEST(Lifetimes, AJobBecomesFinalAlthoughItsNodesReturnNothingMore) {
  TestCluster cluster(adaptive_under("measured"));
  cluster.answer_all(cluster.ask(small_job()), "42");
  EXPECT_EQ(live_jobs_after(cluster, 29 * day), 1U);
  EXPECT_EQ(live_jobs_after(cluster, 2 * day), 0U);
  EXPECT_EQ(cluster->vesting_jobs(), 0U);
  cluster->check();
}

TEST(Lifetimes, TheTimeOfAResultFromAnEarlierRuleSetStartsWithTheChange) {
  TestCluster cluster(adaptive_under("lottery"));
  cluster.answer_all(cluster.ask(small_job()), "42");
  EXPECT_EQ(live_jobs_after(cluster, 100 * day), 1U);
  ASSERT_TRUE(cluster.tell(RulesChanged{validator::RuleSet::measured}));
  EXPECT_EQ(live_jobs_after(cluster, 29 * day), 1U);
  EXPECT_EQ(live_jobs_after(cluster, 2 * day), 0U);
}

TEST(Lifetimes, AFullDiskStartsNothingAndExtendsDeadlines) {
  TestCluster cluster;
  ASSERT_TRUE(cluster.tell(StorageChanged{Shortage::inodes}));
  core::JobDescription job = small_job();
  job.deadline_after = day;
  const core::JobId id = cluster.ask(job);
  ASSERT_TRUE(cluster.tell_at(cluster.time() + 3 * day, Woke{}));
  EXPECT_EQ(cluster[id].phase(), JobPhase::waiting);
  ASSERT_TRUE(cluster.tell(StorageChanged{Shortage::none}));
  EXPECT_EQ(cluster[id].deadline(), cluster.time() + day);
  cluster.answer_all(id, "42");
  EXPECT_EQ(cluster[id].phase(), JobPhase::accepted);
}

TEST(Lifetimes, AnsweredCallsEndByTimeAndByTheirOwnUsersLimits) {
  AnsweredCalls calls;
  const auto key = [](std::size_t number) { return base::sha256(std::to_string(number)); };
  const auto answer = [&](const std::string& user, std::size_t number, std::size_t bytes) {
    calls.apply(CallBegun{user, key(number), {}}, core::Time{});
    calls.apply(CallAnswered{user, key(number), std::string(bytes, 'x')});
  };
  answer("ana", 0, 1);
  constexpr std::size_t most = AnsweredCalls::most_calls_of_user;
  for (std::size_t number = 0; number < 2 * most; ++number) answer("ben", number, 1);
  EXPECT_EQ(calls.find("ben", key(0)), nullptr);
  EXPECT_NE(calls.find("ben", key(most)), nullptr);
  answer("ben", 0, AnsweredCalls::most_bytes_of_user);
  EXPECT_EQ(calls.find("ben", key(2 * most - 1)), nullptr);
  EXPECT_NE(calls.find("ben", key(0)), nullptr);
  calls.expire(core::Time{day});
  EXPECT_NE(calls.find("ana", key(0)), nullptr);
  calls.expire(core::Time{day + core::seconds(1)});
  EXPECT_EQ(calls.find("ana", key(0)), nullptr);
}

}  // namespace
}  // namespace nexa::daemon::lifetimes_test
