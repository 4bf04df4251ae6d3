#include <gtest/gtest.h>

#include <algorithm>

#include "daemon/state/cluster.hpp"
#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::straggler_test {
namespace {

using core::JobId;
using validator::ReplicaState;

/// Three replicas of which two have answered.
class StragglerTest : public ::testing::Test {
 protected:
  void begin(core::Duration slower, const std::string& comparator = "exact",
             const std::string& policy = "fixed") {
    core::JobDescription description = small_job();
    description.redundancy.policy = policy;
    description.redundancy.target_nresults = 3;
    description.outputs.front().comparator = comparator;
    job_ = cluster_.ask(description);
    started_ = cluster_.time();
    commit_after(core::seconds(2), 1);
    EXPECT_FALSE(cluster_[job_].results_open_at()) << "one result decides nothing";
    commit_after(slower, 2);
  }
  void commit_after(core::Duration time, std::uint32_t replica) {
    const ReplicaCommitted fact{.job = job_,
                                .replica = core::ReplicaId{replica},
                                .commitment = base::sha256(std::to_string(replica)),
                                .usage = {}};
    EXPECT_TRUE(cluster_.tell_at(started_ + time, fact));
  }
  /// Lets the other two decide the job, and the third one answer long afterwards. Returns what it
  /// earns.
  ledger::Amount earned_after_verdict(core::Duration verdict) {
    cluster_.take_effects();
    // Each of the two results takes a second to be opened.
    EXPECT_TRUE(cluster_.tell_at(started_ + verdict - core::seconds(2), Woke{}));
    EXPECT_TRUE(cluster_.reveal(job_, 1, "42"));
    EXPECT_TRUE(cluster_.reveal(job_, 2, "42"));
    EXPECT_EQ(cluster_[job_].phase(), JobPhase::accepted);
    const auto effects = cluster_.take_effects();
    EXPECT_TRUE(std::any_of(effects.begin(), effects.end(), [](const ClusterEffect& effect) {
      return std::holds_alternative<StopExecutor>(effect);
    }));
    const ledger::Amount before = cluster_->paymaster().money().totals(job_)->reward;
    commit_after(core::seconds(1000), 3);
    const ReplicaRecord& straggler = *cluster_[job_].find(core::ReplicaId{3});
    EXPECT_EQ(straggler.verdict.state, ReplicaState::not_needed);
    EXPECT_FALSE(straggler.commitment) << "it may have read the result";
    cluster_->check();
    return cluster_->paymaster().money().totals(job_)->reward - before;
  }

  TestCluster cluster_;
  JobId job_;
  core::Time started_{};
};

TEST_F(StragglerTest, HasThreeTimesTheTimeOfTheOthers) {
  begin(core::seconds(20));
  EXPECT_EQ(cluster_[job_].results_open_at(), started_ + core::seconds(60));
}

TEST_F(StragglerTest, HasHalfAMinuteMoreForAShortJob) {
  begin(core::seconds(3));
  EXPECT_EQ(cluster_[job_].results_open_at(), started_ + core::seconds(33));
}

TEST_F(StragglerTest, IsWaitedForWhereItCouldMoveTheResult) {
  begin(core::seconds(3), "absrel:rtol=1e-6");
  EXPECT_FALSE(cluster_[job_].results_open_at());
}

TEST_F(StragglerTest, IsWaitedForWhereAllAreCounted) {
  begin(core::seconds(3), "exact", "credibility");
  EXPECT_FALSE(cluster_[job_].results_open_at());
}

TEST_F(StragglerTest, IsPaidAtMostTheWorkOfTheFastestReplica) {
  begin(core::seconds(20));
  // 2 seconds at 3.6 credits an hour, and 0.01 for each replica, less the fee of 2.5 %.
  EXPECT_EQ(earned_after_verdict(core::seconds(24)), (2'000U + 10'000U) * 975 / 1000);
}

TEST_F(StragglerTest, EarnsNothingIfItHadTimeEnough) {
  begin(core::seconds(20));
  EXPECT_EQ(earned_after_verdict(core::seconds(60)), 0U);
}

}  // namespace
}  // namespace nexa::daemon::straggler_test
