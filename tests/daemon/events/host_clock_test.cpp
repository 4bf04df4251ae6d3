#include "daemon/events/host_clock.hpp"

#include <gtest/gtest.h>

namespace nexa::daemon::host_clock_test {
namespace {

TEST(HostClock, GoesOnFromWhatWasRecordedWhereTheWallClockLiesBehind) {
  const HostClock now(core::Time{});
  const core::Time recorded = now.now() + core::seconds(86'400);
  const HostClock clock(recorded);
  EXPECT_GE(clock.now(), recorded);
  EXPECT_LT(clock.now(), recorded + core::seconds(3600));
  EXPECT_GT(clock.was_behind(), core::seconds(86'000));
}

TEST(HostClock, BelievesAWallClockThatIsAhead) {
  const HostClock clock(core::at_seconds(1'000'000'000));
  EXPECT_GT(clock.now(), core::at_seconds(1'700'000'000));
  EXPECT_EQ(clock.was_behind(), core::Duration{});
}

TEST(HostClock, NeverGoesBack) {
  const HostClock clock(core::Time{});
  core::Time last = clock.now();
  for (int i = 0; i < 1000; ++i) {
    const core::Time now = clock.now();
    ASSERT_GE(now, last);
    last = now;
  }
}

}  // namespace
}  // namespace nexa::daemon::host_clock_test
