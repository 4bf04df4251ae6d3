// Parameters that change while there are nodes with a record and results that wait.
#include <gtest/gtest.h>

#include "tests/validator/desk.hpp"

namespace nexa::validator::reload_test {
namespace {

using test::Desk;
using test::quiet;
using test::rules_of;

/// Node 1 has some checked results, and its next ones count alone, without audits.
struct Practised : Desk {
  explicit Practised(const ValidatorConfig& config) : Desk(config) {
    join(1, 3);
    earn(0, 1, 2, 3, rules_of(RedundancyPolicy::adaptive));
  }
  void work(std::uint32_t job) {
    submit(job, rules_of(RedundancyPolicy::adaptive, 1, 1));
    run([](const Wish&) { return 1U; },
        [](const Wish&, std::uint32_t) { return std::uint64_t{0}; });
  }
  using Wish = test::Wish;
};

ValidatorConfig with_short_window() {
  ValidatorConfig config = quiet();
  config.vest_results = 4;
  return config;
}

TEST(Reload, AShorterWindowVestsTheOldestResults) {
  Practised desk(with_short_window());
  for (std::uint32_t job = 10; job < 14; ++job) desk.work(job);
  EXPECT_EQ(desk.validator.standing(core::NodeId{1})->unvested, 4U);
  ValidatorConfig shorter = with_short_window();
  shorter.vest_results = 1;
  desk.validator.reload(shorter);
  desk.step();
  desk.validator.check();
  std::vector<std::uint32_t> vested;
  for (const auto& [job, replica] : desk.vested) {
    if (job >= 10) vested.push_back(job);
  }
  EXPECT_EQ(vested, (std::vector<std::uint32_t>{10, 11, 12}));
  EXPECT_EQ(desk.validator.standing(core::NodeId{1})->unvested, 1U);
}

TEST(Reload, WhatANodeHasEarnedIsLookedAtAnew) {
  Practised desk(with_short_window());
  EXPECT_EQ(desk.buckets.at(1), TrustBucket::established);
  ValidatorConfig stricter = with_short_window();
  stricter.newcomer_results = 5;
  desk.validator.reload(stricter);
  desk.step();
  EXPECT_EQ(desk.buckets.at(1), TrustBucket::newcomer);
  desk.validator.reload(with_short_window());
  desk.step();
  EXPECT_EQ(desk.buckets.at(1), TrustBucket::established);
  desk.validator.check();
}

TEST(Reload, TheLotteryKeepsItsSecret) {
  ValidatorConfig config = with_short_window();
  config.lottery_secret.bytes.fill(7);
  Desk kept(config);
  Desk reloaded(config);
  reloaded.validator.reload(with_short_window());
  for (Desk* const desk : {&kept, &reloaded}) {
    desk->step();
    desk->tell(EpochEnded{});
    desk->step();
  }
  EXPECT_EQ(kept.seeds, reloaded.seeds);
  EXPECT_EQ(kept.commitments, reloaded.commitments);
}

}  // namespace
}  // namespace nexa::validator::reload_test
