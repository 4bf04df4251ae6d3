#include "tier/rate_book.hpp"

#include <gtest/gtest.h>

#include <iostream>
#include <vector>

#include "core/rng.hpp"

namespace nexa::tier::rate_book_test {
namespace {

/// Like nodes that are screened once a day.
struct Fleet {
  std::vector<double> speeds;
  std::uint64_t seed = 1;
  double noise = 0.03;
  RateBook book{};
  std::uint64_t screenings = 0;

  /// Returns how often a node was found slow or has recovered.
  int screen(int days) {
    int changes = 0;
    for (std::size_t i = 0; i < speeds.size() * static_cast<std::size_t>(days); ++i, ++screenings) {
      double normal = -6;
      for (std::uint32_t draw = 0; draw < 12; ++draw)
        normal += core::random_unit({seed, core::RandomStream::test, screenings, draw});
      const auto node = static_cast<std::uint32_t>(i % speeds.size());
      const auto rate = static_cast<std::int64_t>(1e6 * speeds[node] * (1 + noise * normal));
      changes += book.add(core::NodeId{node}, "kind", {{}, rate}) ? 1 : 0;
    }
    return changes;
  }
};

TEST(RateBook, FindsANodeThatLoses15PercentWithinThreeScreeningsAndLetsItReturn) {
  int found = 0;
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    Fleet fleet{std::vector(16, 1.0), seed};
    fleet.screen(5);
    fleet.speeds[3] = 0.85;
    fleet.screen(3);
    found += fleet.book.is_slow(core::NodeId{3}) ? 1 : 0;
    fleet.screen(3);
    EXPECT_TRUE(fleet.book.is_slow(core::NodeId{3})) << seed;
    fleet.speeds[3] = 1;
    fleet.screen(6);
    EXPECT_FALSE(fleet.book.is_slow(core::NodeId{3})) << seed;
  }
  std::cout << found << " of 1000 found within three screenings\n";
  EXPECT_GE(found, 995);
}

TEST(RateBook, FindsNoHealthyNodeIn1000NodeMonths) {
  for (const std::size_t nodes : {4U, 20U, 1000U}) {
    Fleet fleet{std::vector(nodes, 1.0)};
    EXPECT_EQ(fleet.screen(30'000 / static_cast<int>(nodes)), 0) << nodes;
  }
  EXPECT_EQ((Fleet{std::vector(100, 1.0), 1, 0.1}.screen(300)), 0);
}

TEST(RateBook, FindsATenfoldSlowdownInAnyNoise) {
  Fleet fleet{std::vector(8, 1.0), 1, 0.5};
  fleet.speeds[0] = 0.1;
  fleet.screen(20);
  EXPECT_TRUE(fleet.book.is_slow(core::NodeId{0}));
}

TEST(RateBook, NeedsMoreThanOneBadDayACommonSlowdownOrASinglePeer) {
  Fleet fleet{std::vector(8, 1.0), 1, 0};
  fleet.screen(5);
  fleet.speeds[0] = 0.1;
  EXPECT_EQ(fleet.screen(1), 0);
  fleet.speeds[0] = 1;
  EXPECT_EQ(fleet.screen(3), 0);
  fleet.speeds.assign(8, 0.5);
  EXPECT_EQ(fleet.screen(5), 0);
  EXPECT_EQ((Fleet{{1, 0.5}}.screen(9)), 0);
}

}  // namespace
}  // namespace nexa::tier::rate_book_test
