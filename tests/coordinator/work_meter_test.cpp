#include "coordinator/work_meter.hpp"

#include <gtest/gtest.h>

#include <array>

namespace nexa::coordinator::work_meter_test {
namespace {

using core::seconds;

Timing on(std::uint32_t node, std::int64_t elapsed, bool was_alone = false) {
  return {.node = core::NodeId{node},
          .owner = core::OwnerId{node},
          .elapsed = seconds(elapsed),
          .was_alone = was_alone};
}

Timing on_trusted(std::int64_t elapsed) {
  Timing timing = on(100, elapsed);
  timing.is_reference = true;
  return timing;
}

void compare(WorkMeter& meter, const Timing& first, const Timing& second) {
  meter.compare(1, std::array{first, second});
}

TEST(WorkMeter, ADelayLowersOnlyTheSpeedOfTheNodeThatDelays) {
  WorkMeter meter;
  EXPECT_EQ(meter.agreed_work_of(std::array{on(1, 400), on(2, 100)}), seconds(100));
  for (int i = 0; i < 3; ++i) compare(meter, on(1, 400), on(2, 100));
  EXPECT_EQ(meter.claim_of(on(1, 400)), seconds(100));
  EXPECT_EQ(meter.claim_of(on(2, 100)), seconds(100));
}

TEST(WorkMeter, OneJobWithAnUnevenRunTimeSetsNoSpeed) {
  for (int uneven = 0; uneven < 5; ++uneven) {
    WorkMeter meter;
    for (int job = 0; job < 5; ++job) {
      compare(meter, on(1, job == uneven ? 20 : 5), on(2, 5));
      EXPECT_EQ(meter.claim_of(on(1, 100)), seconds(100)) << uneven << ' ' << job;
    }
  }
}

/// Runs jobs of 100 s of work, of which every 20th is spot-checked. Returns their mean pay.
double mean_pay(WorkMeter& meter, Timing timing, int jobs) {
  timing.was_alone = true;
  core::Duration sum{};
  for (int job = 1; job <= jobs; ++job) {
    const std::array both{timing, on_trusted(100)};
    if (job % 20 == 0) meter.compare(1, both);
    sum += job % 20 == 0 ? meter.agreed_work_of(both) : meter.pay_unchecked(timing);
  }
  return static_cast<double>(sum.count()) / 1e6 / jobs;
}

TEST(WorkMeter, SlowingDownAfterTheSpeedIsMeasuredEarnsNothing) {
  WorkMeter meter;
  EXPECT_EQ(mean_pay(meter, on(1, 100), 400), 100);
  // Without the repayment this would be 108.
  EXPECT_NEAR(mean_pay(meter, on(1, 120), 400), 100, 1);
}

TEST(WorkMeter, ANewNameOfTheOwnerRepaysWhatTheOldOneWasOverpaid) {
  WorkMeter meter;
  mean_pay(meter, on(1, 100), 400);
  const double gain = 20 * (mean_pay(meter, on(1, 120), 20) - 100);
  EXPECT_GT(gain, 300);
  Timing renamed = on(2, 100);
  renamed.owner = core::OwnerId{1};
  EXPECT_NEAR(40 * (100 - mean_pay(meter, renamed, 40)), gain, 1);
}

TEST(WorkMeter, ANodeThatWasMeasuredTooSlowGetsTheDifference) {
  WorkMeter meter;
  mean_pay(meter, on(2, 100), 400);  // shows the meter how rare spot checks are
  compare(meter, on(1, 130, true), on_trusted(100));
  EXPECT_NEAR(mean_pay(meter, on(1, 100), 400), 100, 0.5);
}

TEST(WorkMeter, AStallThatCausedItsOwnCheckCostsNoOtherPay) {
  WorkMeter meter;
  mean_pay(meter, on(1, 100), 400);
  Timing stalled = on(1, 400, true);
  stalled.was_unusual = true;
  compare(meter, stalled, on_trusted(100));
  EXPECT_NEAR(mean_pay(meter, on(1, 100), 800), 100, 0.5);
}

TEST(WorkMeter, AFastNodeNeedsThreePartnersOrATrustedOne) {
  WorkMeter meter;
  for (int i = 0; i < 10; ++i) compare(meter, on(1, 50), on(2, 100));
  compare(meter, on(1, 50), on(3, 100));
  EXPECT_EQ(meter.speed_ppm(core::NodeId{1}), 1'000'000);
  compare(meter, on(1, 50), on(4, 100));
  EXPECT_EQ(meter.speed_ppm(core::NodeId{1}), 2'000'000);
  compare(meter, on(5, 25), on_trusted(100));
  EXPECT_EQ(meter.speed_ppm(core::NodeId{5}), 4'000'000);
}

TEST(WorkMeter, HurryingOnAnnouncedChecksRaisesNoSpeed) {
  WorkMeter meter;
  compare(meter, on(1, 200, true), on_trusted(100));
  for (int i = 0; i < 20; ++i) compare(meter, on(1, 100), on_trusted(100));
  EXPECT_EQ(meter.claim_of(on(1, 200)), seconds(100));
}

TEST(WorkMeter, ShortReplicasMeasureNothing) {
  WorkMeter meter;
  compare(meter, on(1, 4), on(2, 1));
  EXPECT_EQ(meter.speed_ppm(core::NodeId{1}), std::nullopt);
}

TEST(WorkMeter, ACheckedClaimThatWasTooHighCutsUncheckedPay) {
  WorkMeter meter;
  compare(meter, on(1, 100, true), on_trusted(100));
  EXPECT_EQ(meter.unchecked_work_of(on(1, 100)), seconds(100));
  compare(meter, on(1, 300, true), on(2, 100));
  EXPECT_LT(meter.unchecked_work_of(on(1, 100)), seconds(50));
}

TEST(WorkMeter, AClaimIsUnusualOnlyInAFamilyOfLikeJobs) {
  WorkMeter alike;
  WorkMeter varied;
  for (std::int64_t job = 0; job < 12; ++job) {
    compare(alike, on(1, 100), on(2, 100));
    const std::int64_t time = job % 4 == 3 ? 100 : 10;
    compare(varied, on(1, time), on(2, time));
  }
  EXPECT_FALSE(alike.is_unusual(1, on(3, 140)));
  EXPECT_TRUE(alike.is_unusual(1, on(3, 200)));
  EXPECT_FALSE(alike.is_unusual(2, on(3, 200)));
  EXPECT_FALSE(varied.is_unusual(1, on(3, 200)));
}

}  // namespace
}  // namespace nexa::coordinator::work_meter_test
