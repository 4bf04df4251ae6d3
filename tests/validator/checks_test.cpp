#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <vector>

#include "core/rng.hpp"
#include "validator/checks/array_sample.hpp"
#include "validator/checks/check_history.hpp"
#include "validator/checks/node_choice.hpp"

namespace nexa::validator::checks::checks_test {
namespace {

constexpr Finding agrees{.has_run = true, .matches_job = true};
constexpr Finding disagrees{.has_run = true};
constexpr Finding follows_first{.has_run = true, .matches_first = true};
constexpr Finding harmless{.has_run = true, .may_be_harmless = true};
constexpr Finding no_node{.obstacle = Obstacle::no_node};

Outcome outcome_of(const std::vector<Finding>& findings, const FamilyRecord& family = {}) {
  return rule_on(findings, family).outcome;
}

TEST(CheckVerdict, CallsAJobWrongOnlyIfTheViewIsNotTheCause) {
  const FamilyRecord known{.confirmed_run = 1, .last_loser = {}};
  EXPECT_EQ(outcome_of({agrees}), Outcome::confirmed);
  EXPECT_EQ(outcome_of({disagrees, disagrees}), Outcome::varies);
  EXPECT_EQ(rule_on(std::array{disagrees, follows_first}, {}).next, Placement::own_nodes);
  EXPECT_EQ(outcome_of({disagrees, follows_first}, known), Outcome::wrong);
  EXPECT_EQ(outcome_of({disagrees, follows_first, agrees}), Outcome::wrong);
  EXPECT_EQ(outcome_of({disagrees, follows_first, follows_first}), Outcome::differs);
  EXPECT_EQ(outcome_of({disagrees, follows_first, no_node}), Outcome::differs);
  EXPECT_EQ(outcome_of({harmless, follows_first, agrees}, known), Outcome::differs);
}

TEST(CheckVerdict, EndsAfterThreeReplicasAndConfirmsOnlyWhatAnotherNodeReproduced) {
  const std::array kinds{agrees,        disagrees,
                         follows_first, harmless,
                         no_node,       Finding{.has_run = true, .obstacle = Obstacle::blocked}};
  for (std::size_t number = 0; number < std::size_t{2} * 216; ++number) {
    const FamilyRecord family{.confirmed_run = static_cast<std::uint32_t>(number / 216),
                              .last_loser = {}};
    std::vector<Finding> findings;
    Ruling ruling;
    bool is_reproduced = false;
    for (std::size_t rest = number; ruling.outcome == Outcome::pending; rest /= 6) {
      ASSERT_LT(findings.size(), 3U) << number;
      findings.push_back(kinds.at(rest % 6));
      is_reproduced =
          is_reproduced || (findings.back().matches_job && ruling.next == Placement::other_nodes);
      ruling = rule_on(findings, family);
    }
    EXPECT_EQ(ruling.outcome == Outcome::confirmed, is_reproduced) << number;
  }
}

TEST(CheckVerdict, CountsAllExperimentsAsOneVote) {
  const FamilyRecord known{.confirmed_run = 1, .last_loser = {}};
  Finding open{.has_run = true, .experiment = Experiment::undecided};
  Finding last{.has_run = true, .matches_first = true, .experiment = Experiment::last};
  EXPECT_EQ(outcome_of({disagrees, open, open}, known), Outcome::pending);
  EXPECT_EQ(outcome_of({disagrees, open, open, open, open}, known), Outcome::unchecked);
  EXPECT_EQ(outcome_of({disagrees, open, no_node}, known), Outcome::unchecked);
  EXPECT_EQ(outcome_of({harmless, open, last}, known), Outcome::wrong);
  last.may_be_chance = true;
  EXPECT_EQ(outcome_of({disagrees, open, last, follows_first}, known), Outcome::differs);
  EXPECT_EQ(outcome_of({disagrees, open, last, agrees}, known), Outcome::wrong);
  open.is_on_first_nodes = true;
  EXPECT_EQ(outcome_of({disagrees, open, last, agrees}, known), Outcome::unchecked);
  last.matches_job = true;
  EXPECT_EQ(outcome_of({disagrees, open, last}, known), Outcome::confirmed);
}

void add(CheckHistory& history, std::uint64_t family, std::uint32_t node, Outcome outcome) {
  const std::array own{core::NodeId{node}};
  const std::array other{core::NodeId{node + 1}};
  history.add(
      {core::JobId{first_check_id}, 1, core::UserId{1}, family, own, other, {.outcome = outcome}},
      {});
}

TEST(CheckHistory, SoonStopsDrawingAFamilyThatVariesAndResumesOnceItIsFixed) {
  const SamplingPolicy policy{.share_ppm = 256'000};
  CheckHistory history;
  const auto chance = [&](std::uint64_t family) {
    return parse_sampling_terms(to_text(history.terms(policy)))
        .chance_ppm({.user = 2, .family = family});
  };
  for (int i = 0; i < 3; ++i) add(history, 7, 0, Outcome::varies);
  EXPECT_EQ(chance(7), 8000U);
  EXPECT_EQ(chance(8), 256'000U);
  add(history, 7, 0, Outcome::confirmed);
  EXPECT_EQ(chance(7), 256'000U);
}

TEST(CheckHistory, SuspectsNoNodeOnceAFamilyHasLostOnTwo) {
  CheckHistory history;
  const auto outcome_on = [&](std::uint32_t node) {
    const std::array own{core::NodeId{node}};
    return history.rule(std::array{disagrees, follows_first, agrees}, 7, own, {}).outcome;
  };
  add(history, 7, 0, Outcome::wrong);
  EXPECT_EQ(outcome_on(0), Outcome::wrong);
  EXPECT_EQ(outcome_on(2), Outcome::differs);
  add(history, 7, 2, Outcome::differs);
  EXPECT_FALSE(history.node(core::NodeId{0}).wrong_in);
  EXPECT_FALSE(history.node(core::NodeId{2}).wrong_in);
  for (int i = 0; i < 10; ++i) add(history, 7, 4, Outcome::confirmed);
  EXPECT_EQ(outcome_on(0), Outcome::wrong);
}

TEST(CheckHistory, PrefersTheNodesThatWereCheckedLeastOrWereWrong) {
  const SamplingPolicy policy{.share_ppm = 10'000};
  CheckHistory history;
  for (int i = 0; i < 20; ++i) add(history, 7, 0, Outcome::confirmed);
  add(history, 7, 2, Outcome::wrong);
  EXPECT_LT(history.share_ppm(policy, core::NodeId{0}, 4), 10'000U);
  EXPECT_GT(history.share_ppm(policy, core::NodeId{1}, 4), 10'000U);
  EXPECT_EQ(history.share_ppm(policy, core::NodeId{2}, 4), 100'000U);
}

TEST(ArraySample, SpreadsItsShareOverTheNodes) {
  ArraySample sample(50'000);
  std::array<int, 10> drawn{};
  for (std::uint32_t task = 0; task < 1000; ++task) {
    for (const core::JobId id :
         sample.add(core::JobId{task}, core::NodeId{task % 10}, task * 7919 % 101).chosen)
      ++drawn.at(id.value % 10);
  }
  EXPECT_EQ(std::count(drawn.begin(), drawn.end(), 5), 10);
  EXPECT_EQ(sample.take_all_of(core::NodeId{3}).size(), 95U);
  EXPECT_EQ(most_wrong_tasks(1000, 50), 56U);
  EXPECT_EQ(most_wrong_tasks(10, 10), 0U);
  EXPECT_EQ(most_wrong_tasks(10, 0), 10U);
}

TEST(ArraySample, GivesTasksThatEndFarApartTheSameChance) {
  std::array<int, 10> drawn{};
  for (std::uint64_t seed = 0; seed < 4000; ++seed) {
    ArraySample sample(250'000, 10);
    std::size_t count = 0;
    for (std::uint32_t task = 0; task < 10; ++task) {
      const std::uint64_t ticket = core::random_bits({seed, core::RandomStream::checks, task, 0});
      count += sample.add(core::JobId{task}, core::NodeId{0}, ticket).chosen.size();
      count += sample.finish().chosen.size();
      drawn.at(task) += static_cast<int>(count);
    }
    ASSERT_EQ(count, 3U);
  }
  // The last stretch has two tasks.
  for (std::size_t task = 0; task < 10; ++task) {
    EXPECT_NEAR(drawn.at(task) - (task == 0 ? 0 : drawn.at(task - 1)), task < 8 ? 1000 : 2000, 120)
        << task;
  }
}

TEST(NodeChoice, DemandsEachPropertyWhileEnoughNodesHaveIt) {
  NodeChoice choice(2);
  choice.add({});
  EXPECT_FALSE(choice.is_possible());
  choice.add({.is_trusted = false}, 5);
  EXPECT_TRUE(choice.admits({.is_trusted = false}));
  choice.add({.is_alike = false});
  EXPECT_FALSE(choice.admits({.is_trusted = false}));
  EXPECT_TRUE(choice.admits({.is_alike = false}));
  choice.add({});
  EXPECT_FALSE(choice.admits({.is_alike = false}));
}

TEST(Sampling, CountsTheCoresOfUnlikeNodes) {
  EXPECT_EQ(sum_of_counts("4(x2),8"), 16U);
  EXPECT_EQ(sum_of_counts("1,64(x10),2"), 643U);
  EXPECT_EQ(sum_of_counts(""), 0U);
}

}  // namespace
}  // namespace nexa::validator::checks::checks_test
