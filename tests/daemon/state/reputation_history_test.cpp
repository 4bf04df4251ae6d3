#include "daemon/state/reputation_history.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace nexa::daemon {
namespace {

TEST(ReputationHistory, StaysBoundedAndKeepsItsEndsAndAFall) {
  std::vector<ReputationPoint> history;
  for (std::uint32_t second = 0; second < 10'000; ++second) {
    const std::uint32_t ppm = second == 5000 ? 100'000 : 900'000 + second;
    add_reputation(history, {core::Time{core::seconds(second)}, ppm});
  }
  ASSERT_EQ(history.size(), most_reputation_points);
  EXPECT_EQ(history.front().ppm, 900'000U);
  EXPECT_EQ(history.back().ppm, 909'999U);
  const auto fall = std::find_if(history.begin(), history.end(),
                                 [](const ReputationPoint& point) { return point.ppm == 100'000; });
  ASSERT_NE(fall, history.end());
  EXPECT_EQ((fall + 1)->time - fall->time, core::seconds(1));
}

}  // namespace
}  // namespace nexa::daemon
