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
  compare(meter, on(1, 400), on(2, 100));
  EXPECT_EQ(meter.claim_of(on(1, 400)), seconds(100));
  EXPECT_EQ(meter.claim_of(on(2, 100)), seconds(100));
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
