#include "scheduler/containers/sorted_search.hpp"

#include <gtest/gtest.h>

#include <cstddef>

namespace nexa::scheduler {
namespace {

TEST(SortedSearch, FindsEveryBoundaryAndStaysInRange) {
  for (std::size_t count = 1; count <= 70; ++count) {
    for (std::size_t boundary = 0; boundary < count; ++boundary) {
      const auto holds = [&](std::size_t at) {
        EXPECT_TRUE(at > 0 && at < count) << at << " of " << count;
        return at <= boundary;
      };
      ASSERT_EQ(last_where(count, holds), boundary) << count;
    }
  }
  EXPECT_EQ(last_where(0, [](std::size_t) { return true; }), 0U);
}

TEST(SortedSearch, HintsFromAnotherArrayDoNotChangeTheResult) {
  constexpr std::size_t largest = 12;
  for (std::size_t earlier = 0; earlier < largest; ++earlier) {
    for (std::size_t count = 1; count <= largest; ++count) {
      for (std::size_t boundary = 0; boundary < count; ++boundary) {
        const SearchHints<2> hints;
        hints.last_where(largest, [&](std::size_t at) { return at <= earlier; });
        const auto holds = [&](std::size_t at) {
          EXPECT_TRUE(at > 0 && at < count) << at << " of " << count;
          return at <= boundary;
        };
        ASSERT_EQ(hints.last_where(count, holds), boundary);
      }
    }
  }
}

}  // namespace
}  // namespace nexa::scheduler
