// With default parameters, a few bad nodes cannot put the blame on a job, nor shed their record.
#include <gtest/gtest.h>

#include "tests/validator/site.hpp"

namespace nexa::validator::blame_test {
namespace {

using test::differs_on;
using test::Said;
using test::Site;

std::uint64_t wrong_on_two(std::uint32_t node) {
  return node == 1 || node == 4 ? node : 0;
}

TEST(Blame, TwoBadNodesGetNoFamilyLabelled) {
  for (const std::uint32_t trusted : {0U, 2U}) {
    Site site(8, trusted);
    std::size_t wrong_replicas = 0;
    for (int i = 0; i < 300; ++i) {
      const Said said = site.run(1, 1, wrong_on_two);
      ASSERT_EQ(said.verdict.outcome, Outcome::accepted);
      wrong_replicas += said.replicas.size() - 2;
    }
    EXPECT_TRUE(site.desk.labelled.empty());
    EXPECT_EQ(wrong_replicas, 2 * ValidatorConfig{}.keep_off_after);
    EXPECT_TRUE(site.nobody_is_penalized());
  }
}

TEST(Blame, LossesThatAreSpreadOverTheNodesLabelTheFamily) {
  Site site(7);
  for (std::uint32_t job = 0; job < 100 && site.desk.labelled.empty(); ++job) {
    site.run(1, 1, differs_on(1 + job % 7));
  }
  EXPECT_EQ(site.desk.labelled.size(), 1U);
  EXPECT_TRUE(site.nobody_is_penalized());
}

TEST(Blame, UnderALabelANodeWhoseLossesStandOutIsKeptOff) {
  Site site(8);
  site.run(1, 1, test::prints_hostname);
  ASSERT_EQ(site.desk.labelled.size(), 1U);
  site.run(90, 1, 1, differs_on(5));
  EXPECT_EQ(site.nodes_that_were(NodeStatus::kept_off), std::vector<std::uint32_t>{5});
  EXPECT_EQ(site.run(1, 1, differs_on(5)).replicas.size(), 2U);
  EXPECT_TRUE(site.nobody_is_penalized());
}

TEST(Blame, AJobThatFailsOnTwoUntrustedNodesRunsOnATrustedOne) {
  Site site(2, 2);
  const Said said = site.run(1, 1, [](std::uint32_t node) { return node > 100 ? 0 : Site::crash; });
  EXPECT_EQ(said.verdict.outcome, Outcome::accepted);
  EXPECT_TRUE(site.nobody_is_penalized());
}

TEST(Blame, AJobThatFailsThereTooIsTheUsersAfterOneTrustedTry) {
  Site site(6, 2);
  const Said said = site.run(1, 1, [](std::uint32_t) { return Site::crash; });
  EXPECT_EQ(said.verdict.why, FailedBecause::poison);
  EXPECT_EQ(said.replicas.size(), 3U);
}

void add_node(Site& site, std::uint32_t id, std::uint32_t owner_of) {
  NodeJoined fact = site.desk.node(id);
  fact.owner = site.desk.node(owner_of).owner;
  fact.inherits = true;
  site.desk.tell(fact);
  site.settle();
}

TEST(Blame, AnOwnersNewNodeInheritsAnOpenSuspicion) {
  Site site(5);
  site.runs_controls = false;
  site.run(1, 1, differs_on(1));
  add_node(site, 20, 1);
  add_node(site, 21, 2);
  EXPECT_TRUE(site.standing(20).attribution.suspect);
  EXPECT_FALSE(site.standing(21).attribution.suspect);
}

TEST(Blame, AnOwnersNewNodeInheritsAStrike) {
  Site site(8);
  site.defects[1] = [] { return 9; };
  site.run(1, 1, test::reproducible);
  ASSERT_EQ(site.standing(1).strikes.size(), 1U);
  add_node(site, 20, 1);
  EXPECT_EQ(site.standing(20).strikes.size(), 1U);
  EXPECT_TRUE(site.desk.quarantined.contains(20));
}

TEST(Blame, AMachineTakesItsRecordToItsNextOwner) {
  for (const bool is_confirmed : {false, true}) {
    Site site(8);
    site.runs_controls = is_confirmed;
    site.defects[1] = [] { return 9; };
    site.run(1, 1, test::reproducible);
    NodeJoined sold = site.desk.node(19);
    sold.machine = site.desk.node(1).machine;
    site.desk.tell(sold);
    add_node(site, 20, 19);
    add_node(site, 21, 1);
    const auto has_record = [&](std::uint32_t id) {
      return is_confirmed ? !site.standing(id).strikes.empty()
                          : site.standing(id).attribution.suspect;
    };
    EXPECT_TRUE(has_record(20)) << is_confirmed;
    EXPECT_FALSE(has_record(21)) << is_confirmed;
  }
}

TEST(Blame, ALiarWithEverNewNamesWaitsLongerAndOpensNoCircuitBreaker) {
  Site site(8);
  const auto strike = [&site](std::uint32_t id) {
    site.defects[id] = [] { return 9; };
    site.desk.tell(ScreeningRequested{core::NodeId{id}});
    site.settle();
    site.desk.tell(NodePaused{core::NodeId{id}, true});
  };
  strike(1);
  core::Duration longest_wait{};
  for (std::uint32_t id = 20; id < 25; ++id) {
    add_node(site, id, 1);
    const core::Time until = site.standing(id).quarantined_until.value();
    EXPECT_GT(until - site.desk.now, longest_wait);
    longest_wait = until - std::exchange(site.desk.now, until);
    site.settle();
    strike(id);
    EXPECT_TRUE(site.standing(id).expelled) << id;
  }
}

}  // namespace
}  // namespace nexa::validator::blame_test
