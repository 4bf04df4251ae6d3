#include <gtest/gtest.h>

#include <vector>

#include "tests/validator/desk.hpp"

namespace nexa::validator::tie_break_test {
namespace {

/// Replicas 1 and 2 differ, and the tie-break is wanted.
class TieBreakReplica : public ::testing::Test {
 protected:
  void SetUp() override {
    desk_.join(1, 4);
    desk_.submit(1, test::rules_of(RedundancyPolicy::fixed, 2, 2));
    for (const std::uint32_t replica : {1U, 2U}) {
      desk_.step();
      desk_.place(1, replica, {replica});
    }
    desk_.report(1, 1, 1);
    report(2, 2, {{.other = core::ReplicaId{1}}});
    ASSERT_EQ(next(), Purpose::tie_break);
  }
  void report(std::uint32_t replica, std::uint64_t variant, const std::vector<Comparison>& with,
              bool wants_experiment = false) {
    desk_.tell(ResultReported{.job = core::JobId{1},
                              .replica = core::ReplicaId{replica},
                              .digest = test::digest_of(1, variant),
                              .comparisons = with,
                              .wants_tie_break = true,
                              .wants_experiment = wants_experiment});
  }
  Purpose next() { return desk_.step().at(0).send.purpose; }
  const test::Said& verdict() {
    desk_.step();
    desk_.validator.check();
    return desk_.verdicts.at(1);
  }
  static Comparison like(std::uint32_t other) { return {core::ReplicaId{other}, true}; }

  test::Desk desk_;
};

TEST_F(TieBreakReplica, VotesButIsNeverCanonical) {
  std::uint64_t smaller = 0;
  while (smaller == 1 || !(test::digest_of(1, smaller) < test::digest_of(1, 2))) ++smaller;
  desk_.place(1, 3, {3});
  report(3, smaller, {like(2)});
  EXPECT_EQ(verdict().verdict.canonical.value, 2U);
  EXPECT_EQ(verdict().of(1).state, ReplicaState::invalid);
  EXPECT_EQ(verdict().of(3).state, ReplicaState::valid);
}

TEST_F(TieBreakReplica, BlamesNobodyForWhatMayBeChance) {
  desk_.place(1, 3, {3});
  report(2, 2, {{.other = core::ReplicaId{1}, .is_unjudged = true}});
  report(3, 3, {like(2)});
  EXPECT_EQ(verdict().verdict.canonical.value, 2U);
  EXPECT_EQ(verdict().of(1).state, ReplicaState::inconclusive);
}

TEST_F(TieBreakReplica, IsFollowedByALimitedNumberOfExperiments) {
  for (std::uint32_t replica = 3; replica < 3 + most_experiments; ++replica) {
    if (replica != 3) {
      ASSERT_EQ(next(), Purpose::experiment);
    }
    desk_.place(1, replica, {3});
    report(replica, replica, {}, true);
  }
  EXPECT_EQ(next(), Purpose::quorum);
}

TEST_F(TieBreakReplica, AnUntouchedResultIsCanonicalWhateverItsDigest) {
  for (const std::uint32_t job : {2U, 3U}) {
    desk_.submit(job, test::rules_of(RedundancyPolicy::fixed, 2, 2));
    for (const std::uint32_t replica : {1U, 2U}) {
      desk_.step();
      desk_.place(job, replica, {replica});
    }
    const bool is_smaller = test::digest_of(job, 1) < test::digest_of(job, 2);
    const Comparison equal = like(1);
    desk_.report(job, 1, is_smaller ? 2 : 1);
    desk_.tell(ResultReported{.job = core::JobId{job},
                              .replica = core::ReplicaId{2},
                              .digest = test::digest_of(job, is_smaller ? 1 : 2),
                              .comparisons = {&equal, 1},
                              .is_recorded = job == 2});
    desk_.step();
    EXPECT_EQ(desk_.verdicts.at(job).verdict.canonical.value, job - 1);
  }
}

TEST_F(TieBreakReplica, IsNotOutvoted) {
  desk_.place(1, 3, {3});
  report(3, 3, {});
  ASSERT_EQ(next(), Purpose::quorum);
  desk_.place(1, 4, {4});
  report(4, 2, {});
  EXPECT_EQ(verdict().verdict.canonical.value, 2U);
  EXPECT_EQ(verdict().of(3).state, ReplicaState::inconclusive);
}

TEST_F(TieBreakReplica, IsRepeatedIfItsNodeIsLostButNotIfItFails) {
  desk_.place(1, 3, {3});
  desk_.fail(1, 3, FailureKind::node_lost);
  ASSERT_EQ(next(), Purpose::tie_break);
  desk_.place(1, 4, {4});
  desk_.fail(1, 4, FailureKind::error);
  EXPECT_EQ(next(), Purpose::quorum);
}

TEST_F(TieBreakReplica, ReconcilesTheOthersFromAUsedNode) {
  desk_.tell(ReplicaUnplaceable{core::JobId{1}, core::ReplicaId{3}});
  ASSERT_EQ(next(), Purpose::experiment);
  EXPECT_TRUE(desk_.wishes.back().avoid.empty());
  desk_.place(1, 4, {1});
  report(2, 2, {like(1)});
  report(4, 0, {like(1), like(2)});
  EXPECT_EQ(verdict().verdict.outcome, Outcome::accepted);
  EXPECT_LE(verdict().verdict.canonical.value, 2U);
}

TEST_F(TieBreakReplica, HasNoVoteOnAUsedNode) {
  desk_.tell(ReplicaUnplaceable{core::JobId{1}, core::ReplicaId{3}});
  ASSERT_EQ(next(), Purpose::experiment);
  desk_.place(1, 4, {1});
  report(4, 2, {});
  EXPECT_EQ(next(), Purpose::quorum);
}

}  // namespace
}  // namespace nexa::validator::tie_break_test
