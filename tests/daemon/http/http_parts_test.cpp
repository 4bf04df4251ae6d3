#include <gtest/gtest.h>

#include "daemon/http/authentication.hpp"
#include "daemon/http/event_ring.hpp"
#include "daemon/http/routing.hpp"

namespace nexa::daemon {
namespace {

TEST(EventRing, AFollowerThatFallsBehindIsToldAndTheOthersLoseNothing) {
  EventRing ring(10, 1000);
  EventRing::Follower quick{"alice", false, 10};
  EventRing::Follower stalled = quick;
  for (std::uint64_t id = 11; id <= 500; ++id) {
    ring.add(id, "job", id % 2 == 0 ? "alice" : "bob", "{}");
    EXPECT_EQ(ring.take(quick, 100), id % 2 == 0 ? EventRing::text_of(id, "job", "{}") : "");
  }
  EXPECT_EQ(ring.take(stalled, 100), EventRing::text_of(500, "reset", "{}"));
  EXPECT_EQ(ring.take(stalled, 100), "");
}

TEST(HttpRange, IsCutToTheFileOrIgnored) {
  const auto range = [](const char* header) {
    const auto read = parse_range(header, 10);
    return read ? std::to_string(read->first) + '+' + std::to_string(read->count) : "whole";
  };
  EXPECT_EQ(range("bytes=2-4"), "2+3");
  EXPECT_EQ(range("bytes=2-18446744073709551615"), "2+8");
  EXPECT_EQ(range("bytes=-3"), "7+3");
  EXPECT_EQ(range("bytes=10-"), "0+0");
  for (const char* const header : {"", "bytes=4-2", "bytes=1-2,4-5", "lines=1-2", "bytes=-"}) {
    EXPECT_EQ(range(header), "whole") << header;
  }
}

TEST(LinkNetworks, MatchByPrefix) {
  EXPECT_EQ(is_in_network("172.31.255.1", "172.16.0.0/12"), true);
  EXPECT_EQ(is_in_network("172.32.0.1", "172.16.0.0/12"), false);
  EXPECT_EQ(is_in_network("fd00::1", "fc00::/7"), true);
  EXPECT_EQ(is_in_network("fd00::1", "0.0.0.0/0"), false);
  EXPECT_EQ(is_in_network("10.0.0.1", "10.0.0.0/33"), std::nullopt);
}

TEST(RateLimits, AllowABurstOfTwoSecondsAndThenTheRate) {
  RateLimits limits(10);
  const auto allowed = [&](std::int64_t second) {
    int count = 0;
    while (limits.allows("alice", core::Time{core::seconds(second)})) ++count;
    return count;
  };
  EXPECT_EQ(allowed(100), 20);
  EXPECT_EQ(allowed(101), 10);
  EXPECT_EQ(allowed(900), 20);
  EXPECT_TRUE(limits.allows("bob", core::Time{core::seconds(900)}));
}

}  // namespace
}  // namespace nexa::daemon
