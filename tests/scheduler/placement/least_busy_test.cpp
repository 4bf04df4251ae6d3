#include "scheduler/placement/least_busy.hpp"

#include <gtest/gtest.h>

#include <map>

namespace nexa::scheduler::least_busy_test {
namespace {

/// The most busy cores of a preferred node, or -1. `nodes` are counted by their busy cores.
int most_busy(const std::map<std::uint32_t, std::uint32_t>& nodes, bool counts_cores,
              bool is_check) {
  LeastBusy least(counts_cores);
  for (const auto& [busy, count] : nodes) least.add(busy, count);
  const auto preferred = least.preferred(is_check);
  return preferred ? static_cast<int>(preferred->most_busy) : -1;
}

TEST(LeastBusy, AFirstReplicaGoesToTheLowestLevel) {
  EXPECT_EQ(most_busy({{0, 1}, {1, 99}}, true, false), 0);
  EXPECT_EQ(most_busy({{2, 1}, {3, 99}}, true, false), 2);
  EXPECT_EQ(most_busy({{100, 1}, {200, 1}}, true, false), -1);
  EXPECT_EQ(most_busy({}, true, false), -1);
}

TEST(LeastBusy, ACheckIsDrawnAmongAtLeastHalfOfTheNodes) {
  EXPECT_EQ(most_busy({{0, 5}, {1, 5}}, true, true), 0);
  EXPECT_EQ(most_busy({{0, 1}, {1, 3}, {2, 1}, {5, 5}}, true, true), 2);
}

TEST(LeastBusy, WithoutCountsOnlyIdleNodesGoFirst) {
  EXPECT_EQ(most_busy({{0, 1}, {1, 99}}, false, false), 0);
  EXPECT_EQ(most_busy({{2, 1}, {3, 99}}, false, false), -1);
  EXPECT_EQ(most_busy({{0, 4}, {1, 1}, {7, 4}}, false, true), -1);
}

}  // namespace
}  // namespace nexa::scheduler::least_busy_test
