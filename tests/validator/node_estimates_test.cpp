#include "validator/evidence/node_estimates.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <iostream>
#include <numeric>
#include <random>

#include "validator/checks/check_history.hpp"
#include "validator/evidence/test_book.hpp"

namespace nexa::validator::evidence::node_estimates_test {
namespace {

using Numbers = std::vector<std::uint32_t>;
constexpr core::Duration day = core::seconds(86'400);

/// Checks under the default rules.
struct Site {
  void check(const Numbers& numbers, checks::Outcome outcome, std::uint64_t family = 1) {
    std::vector<core::NodeId> nodes;
    for (const std::uint32_t number : numbers) nodes.emplace_back(number);
    const std::array others{core::NodeId{9999}};
    checks::Ruling ruling{.outcome = outcome};
    if (outcome == checks::Outcome::wrong) {
      const std::array<checks::Finding, 3> findings{{{.has_run = true},
                                                     {.has_run = true, .matches_first = true},
                                                     {.has_run = true, .matches_job = true}}};
      ruling = history.rule(std::span(findings), family, nodes, others);
    }
    history.add(
        {core::JobId{checks::first_check_id + count++}, 1, {}, family, nodes, others, ruling}, now);
  }
  void wrong(const Numbers& numbers, std::uint64_t family = 1) {
    check(numbers, checks::Outcome::wrong, family);
  }
  [[nodiscard]] Numbers suspects() const {
    Numbers found;
    for (std::uint32_t node = 0; node < 500; ++node) {
      if (history.is_suspect(core::NodeId{node})) found.push_back(node);
    }
    return found;
  }

  checks::CheckHistory history;
  std::uint32_t count = 0;
  core::Time now{};
};

TEST(NodeEstimates, NameTheCommonNodeOfWrongJobsOnFourNodesWithinSixInTheMedian) {
  for (const bool is_contiguous : {false, true}) {
    std::vector<int> needed;
    for (std::uint32_t seed = 0; seed < 200; ++seed) {
      std::mt19937 draw(seed);
      Site site;
      int jobs = 0;
      for (; site.suspects().empty() && jobs < 50; ++jobs) {
        Numbers nodes(4);
        std::iota(nodes.begin(), nodes.end(), 20 - draw() % 4);
        for (std::uint32_t& node : nodes) {
          if (!is_contiguous && node != 20)
            node = 21 + 4 * static_cast<std::uint32_t>(draw() % 10) + node % 4;
        }
        site.wrong(nodes, draw() % 3 + 1);
      }
      EXPECT_EQ(site.suspects(), Numbers{20}) << seed;
      needed.push_back(jobs);
    }
    std::ranges::sort(needed);
    std::cout << "wrong jobs until it is named: " << needed[100] << " in the median\n";
    EXPECT_LE(needed[100], 6);
  }
}

TEST(NodeEstimates, NameNoNodeThatAnotherOneWouldExplain) {
  Site site;
  for (std::uint64_t family = 1; family < 20; ++family) site.wrong({1, 2}, family);
  site.wrong({4, 5}, 30);
  site.wrong({7}, 31);
  site.wrong({8}, 32);
  site.wrong({9, 7}, 33);
  site.wrong({9, 8}, 34);
  EXPECT_EQ(site.suspects(), (Numbers{7, 8}));
  site.wrong({2, 3}, 35);
  EXPECT_EQ(site.suspects(), (Numbers{2, 7, 8}));
}

TEST(NodeEstimates, WithdrawAProgramThatLosesElsewhereToo) {
  Site site;
  site.wrong({1, 2});
  site.wrong({2, 3});
  EXPECT_EQ(site.suspects(), Numbers{2});
  site.wrong({3, 4});
  EXPECT_EQ(site.suspects(), Numbers{});
}

TEST(NodeEstimates, ASecondFaultyNodeDoesNotAcquitOneThatIsAlwaysWrong) {
  Site site;
  for (const std::uint32_t node : {1U, 1U, 3U}) site.wrong({node});
  EXPECT_EQ(site.suspects(), Numbers{1});
  site.wrong({3});
  EXPECT_EQ(site.suspects(), (Numbers{1, 3}));
}

TEST(NodeEstimates, ARandomProgramIsWithdrawnOnceItWasRightOnTheNode) {
  Site site;
  for (const std::uint32_t node : {1U, 1U, 3U}) site.wrong({node});
  site.check({1}, checks::Outcome::confirmed);
  site.wrong({4});
  EXPECT_EQ(site.suspects(), Numbers{});
}

TEST(NodeEstimates, AProgramStillFindsFaultsAfterTheFirstNodeWasRepaired) {
  Site site;
  site.wrong({1});
  site.history.pardon(core::NodeId{1});
  site.wrong({3});
  EXPECT_EQ(site.suspects(), Numbers{3});
}

TEST(NodeEstimates, AProgramStillFindsFaultsAfterTheFirstNodePassedItsRetest) {
  Site site;
  for (int i = 0; i < 6; ++i) site.wrong({1});
  site.history.note_right_result(core::NodeId{1}, 1);
  site.history.note_repair(core::NodeId{1});
  site.wrong({3});
  EXPECT_EQ(site.suspects(), (Numbers{1, 3}));
}

TEST(NodeEstimates, AddCrashesToAWrongResultAndSampleTheNodeMore) {
  Site site;
  const checks::SamplingPolicy policy{.share_ppm = 1000};
  EXPECT_FALSE(site.history.set_finding(core::NodeId{2}, {{.score_tenths = 30}}));
  EXPECT_EQ(site.suspects(), Numbers{});
  site.wrong({1, 2});
  EXPECT_EQ(site.suspects(), Numbers{2});
  EXPECT_TRUE(site.history.set_finding(core::NodeId{5}, {{Standing::suspect, 50}}));
  EXPECT_EQ(site.history.share_ppm(policy, core::NodeId{5}, 10), 10'000U);
  site.history.pardon(core::NodeId{2});
  site.history.set_finding(core::NodeId{5}, std::nullopt);
  EXPECT_EQ(site.suspects(), Numbers{});
  EXPECT_LT(site.history.share_ppm(policy, core::NodeId{5}, 10), 2000U);
}

TEST(NodeEstimates, OnlyTheProgramThatWasWrongAcquitsWhileItMayStillRun) {
  for (const bool returns : {true, false}) {
    Site site;
    site.wrong({1});
    for (int i = 0; i < 100; ++i) site.check({1}, checks::Outcome::confirmed, 2);
    EXPECT_EQ(site.suspects(), Numbers{1});
    if (!returns) site.now += 31 * day;
    site.check({1}, checks::Outcome::confirmed, returns ? 1 : 2);
    EXPECT_EQ(site.suspects(), Numbers{});
  }
}

TEST(TestBook, OnlyAPassOfTheWholeNodeAcquits) {
  TestBook book;
  const core::NodeId node{1};
  const auto accuses_after = [&](const char* name, core::TestOutcome outcome, bool is_whole) {
    book.add(node, std::array{core::TestResult{.name = name, .outcome = outcome}}, is_whole, {},
             {});
    return book.of(node).at("gpu").accuses();
  };
  EXPECT_FALSE(accuses_after("gpu", core::TestOutcome::not_run, true));
  EXPECT_TRUE(accuses_after("gpu", core::TestOutcome::failed, true));
  EXPECT_TRUE(accuses_after("vector", core::TestOutcome::passed, true));
  EXPECT_TRUE(accuses_after("gpu", core::TestOutcome::not_run, true));
  EXPECT_TRUE(accuses_after("gpu", core::TestOutcome::passed, false));
  EXPECT_FALSE(accuses_after("gpu", core::TestOutcome::passed, true));
}

TEST(TestBook, LikeNodesOutvoteOnlyANodeThatStandsAlone) {
  TestBook book;
  const auto outvoted_after = [&](std::uint32_t node, const char* peers, std::uint64_t answer) {
    book.add(core::NodeId{node},
             std::array{core::TestResult{.name = "math",
                                         .outcome = core::TestOutcome::passed,
                                         .peers = peers,
                                         .answer = answer}},
             true, {}, {});
    Numbers found;
    for (std::uint32_t other = 0; other < 10; ++other) {
      for (const auto& [name, record] : book.of(core::NodeId{other})) {
        if (record.accuses()) found.push_back(other);
      }
    }
    return found;
  };
  EXPECT_EQ(outvoted_after(0, "a", 7), Numbers{});
  EXPECT_EQ(outvoted_after(1, "a", 8), Numbers{});
  EXPECT_EQ(outvoted_after(1, "a", 8), Numbers{});
  EXPECT_EQ(outvoted_after(2, "b", 9), Numbers{});
  EXPECT_EQ(outvoted_after(3, "a", 8), Numbers{0});
  EXPECT_EQ(outvoted_after(0, "next day", 1), Numbers{0});
  EXPECT_EQ(outvoted_after(4, "next day", 1), Numbers{});
}

}  // namespace
}  // namespace nexa::validator::evidence::node_estimates_test
