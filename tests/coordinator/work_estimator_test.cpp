#include "coordinator/work_estimator.hpp"

#include <gtest/gtest.h>

#include <array>
#include <functional>
#include <random>
#include <set>

#include "coordinator/slow_node_finder.hpp"
#include "coordinator/width_meter.hpp"

namespace nexa::coordinator::work_estimator_test {
namespace {

using core::seconds;

Timing on(std::uint32_t node, std::int64_t elapsed, std::uint32_t cores = 1) {
  return {.node = core::NodeId{node},
          .owner = core::OwnerId{node},
          .elapsed = seconds(elapsed),
          .is_reference = node == 0,
          .cores = cores};
}

/// Every job is 100 s of work, and a trusted node checks one in ten.
struct Mesh {
  double mean_pay(int jobs, const std::function<Timing()>& run) {
    core::Duration sum{};
    for (int job = 0; job < jobs; ++job) {
      Timing own = run();
      own.check_ppm = 100'000;
      const std::array both{own, on(0, 100, own.cores)};
      since_check = draw() % 10 == 0 ? 0 : since_check + 1;
      if (since_check == 0) estimator.compare(1, both);
      sum += since_check == 0 ? estimator.agreed_work_of(both) : estimator.pay_unchecked(own);
    }
    return core::to_seconds(sum) / jobs;
  }

  WorkEstimator estimator;
  std::mt19937 draw{1};
  int since_check = 0;
};

TEST(WorkEstimator, UnevenSpeedNeitherCostsNorEarns) {
  for (const unsigned slow_percent : {0U, 3U, 10U, 50U, 90U, 100U}) {
    Mesh mesh;
    EXPECT_NEAR(
        mesh.mean_pay(100'000, [&] { return on(1, mesh.draw() % 100 < slow_percent ? 400 : 100); }),
        100, 3)
        << slow_percent;
  }
}

TEST(WorkEstimator, DelayingRightAfterACheckEarnsNothing) {
  Mesh mesh;
  EXPECT_NEAR(mesh.mean_pay(100'000, [&] { return on(1, mesh.since_check < 3 ? 400 : 100); }), 100,
              3);
}

TEST(WorkEstimator, EachWidthHasItsOwnSpeed) {
  Mesh mesh;
  mesh.mean_pay(400, [&] { return mesh.draw() % 2 == 0 ? on(1, 100) : on(1, 200, 4); });
  EXPECT_NEAR(core::to_seconds(mesh.estimator.unchecked_work_of(on(1, 100))), 100, 0.01);
  EXPECT_NEAR(core::to_seconds(mesh.estimator.unchecked_work_of(on(1, 200, 4))), 100, 0.01);
}

TEST(WorkEstimator, ACorrectionIsListedAndFollowsTheOwner) {
  Mesh mesh;
  EXPECT_EQ(mesh.mean_pay(100, [] { return on(1, 100); }), 100);
  Timing late = on(1, 130);
  late.check_ppm = 100'000;
  late.job = core::JobId{7};
  mesh.estimator.compare(1, std::array{late, on(0, 100)});
  const PayAccount& account = *mesh.estimator.account_of(late.owner);
  ASSERT_EQ(account.corrections.size(), 1U);
  EXPECT_EQ(account.corrections[0].job, late.job);
  EXPECT_EQ(account.corrections[0].amount, seconds(270));
  Timing renamed = on(2, 100);
  renamed.owner = late.owner;
  EXPECT_EQ(mesh.mean_pay(27, [&] { return renamed; }), 90);
}

TEST(WorkEstimator, OnePartnerThatDelaysRaisesNoPay) {
  WorkEstimator estimator;
  const std::array both{on(1, 400), on(2, 100)};
  for (int job = 0; job < 20; ++job) {
    estimator.compare(1, both);
    EXPECT_EQ(estimator.agreed_work_of(both), seconds(100)) << job;
  }
}

TEST(WorkEstimator, AWideJobIsCheckedUntilOneOfItsNodesHasShownItsCores) {
  WorkEstimator estimator;
  const auto requests = [&](auto... replicas) {
    return estimator.requests_measurement(std::array{replicas...});
  };
  EXPECT_FALSE(requests(on(1, 100)));
  EXPECT_FALSE(requests(on(0, 100, 4)));
  EXPECT_TRUE(requests(on(1, 100, 4), on(2, 100, 4)));
  estimator.compare(1, std::array{on(1, 100, 4), on(0, 100, 4)});
  EXPECT_FALSE(requests(on(1, 100, 4), on(2, 100, 4)));
  EXPECT_TRUE(requests(on(1, 100, 8)));

  estimator.compare(1, std::array{on(3, 100), on(0, 100)});
  estimator.compare(1, std::array{on(3, 200, 4), on(0, 100, 4)});
  for (int job = 0; job < 5; ++job) EXPECT_EQ(requests(on(3, 200, 4)), job < 3) << job;
}

TEST(WorkEstimator, PeersWithFalseCoresDoNotRaiseTheSpeedOfALargeNode) {
  WorkEstimator estimator;
  estimator.compare(1, std::array{on(1, 100), on(0, 100)});
  for (std::uint32_t peer = 2; peer < 12; ++peer) {
    const std::array both{on(1, 100, 16), on(peer, 200, 16)};
    estimator.compare(1, both);
    EXPECT_EQ(estimator.agreed_work_of(both), seconds(100)) << peer;
  }
}

/// The nodes that are named after 2,000 replicas, each on four of 100 nodes.
std::set<std::uint32_t> named_as_slow(const std::set<std::uint32_t>& slow, unsigned noise_percent) {
  SlowNodeFinder finder;
  std::mt19937 draw{1};
  std::set<std::uint32_t> named;
  for (int job = 0; job < 2000; ++job) {
    std::vector<SlowNodeFinder::Share> replica;
    bool is_slow = draw() % 100 < noise_percent;
    for (std::uint32_t first = 0; first < 100; first += 25) {
      const std::uint32_t node = first + static_cast<std::uint32_t>(draw() % 25);
      replica.push_back({core::NodeId{node}, 4});
      is_slow = is_slow || slow.contains(node);
    }
    if (const auto share = finder.add(replica, is_slow)) named.insert(share->node.value);
  }
  return named;
}

TEST(SlowNodeFinder, NamesTheSlowNodesAndNotTheirPartners) {
  const std::set<std::uint32_t> slow{3, 7, 30, 31, 60, 99};
  EXPECT_EQ(named_as_slow(slow, 0), slow);
  EXPECT_EQ(named_as_slow({}, 5), std::set<std::uint32_t>{});
}

TEST(SlowNodeFinder, NamesNeitherOfTwoNodesThatAlwaysRunTogether) {
  SlowNodeFinder finder;
  const std::vector<SlowNodeFinder::Share> replica{{core::NodeId{1}, 4}, {core::NodeId{2}, 4}};
  for (int job = 0; job < 1000; ++job) ASSERT_FALSE(finder.add(replica, true)) << job;
}

TEST(WidthMeter, ALowDeclaredSpeedDoesNotHideMissingCores) {
  WidthMeter meter;
  meter.add({core::JobId{1}, core::NodeId{1}, 8, seconds(133), seconds(300), seconds(100)}, {});
  meter.add({core::JobId{1}, core::NodeId{2}, 8, seconds(300), seconds(300), seconds(290)}, {});
  EXPECT_NE(meter.limit_of(core::NodeId{1}), nullptr);
  EXPECT_EQ(meter.limit_of(core::NodeId{2}), nullptr);
}

TEST(WidthMeter, ShortRunsAddUpAndTheirNoiseDoesNot) {
  WidthMeter meter;
  const auto run = [&](std::uint32_t number, std::int64_t took_ms) {
    const core::NodeId node{number};
    meter.add({core::JobId{1}, node, 4, core::Duration{1000 * took_ms}, seconds(1), seconds(1)},
              {});
    return meter.limit_of(node) != nullptr;
  };
  EXPECT_FALSE(run(1, 2000));
  EXPECT_FALSE(run(1, 2000));
  EXPECT_TRUE(run(1, 2000));
  std::mt19937 draw{1};
  for (int job = 0; job < 10'000; ++job)
    ASSERT_FALSE(run(2, 500 + static_cast<std::int64_t>(draw() % 1000))) << job;
}

TEST(WorkEstimator, TheOwnersOfASlowReplicaShareItsCorrection) {
  WorkEstimator estimator;
  const std::array<OwnerCores, 2> owners{{{core::OwnerId{1}, 2}, {core::OwnerId{2}, 6}}};
  Timing wide = on(1, 1000, 8);
  wide.slowest_speed_ppm = unit_speed;
  wide.owners = owners;
  EXPECT_EQ(estimator.pay_unchecked(wide), seconds(1000));
  wide.elapsed = seconds(150);
  wide.check_ppm = 500'000;
  estimator.compare(1, std::array{wide, on(0, 100, 8)});
  EXPECT_EQ(estimator.account_of(core::OwnerId{1})->overpaid, 2 * seconds(50));
  EXPECT_EQ(estimator.account_of(core::OwnerId{2})->overpaid, 6 * seconds(50));
  EXPECT_EQ(estimator.pay_unchecked(wide), seconds(100));
  EXPECT_EQ(estimator.account_of(core::OwnerId{2})->overpaid, seconds(0));
}

TEST(WidthMeter, LimitsANodeWhileHalfOfItsWideJobsAreSlow) {
  WidthMeter meter;
  const core::NodeId node{1};
  const auto run = [&](std::uint32_t cores, std::int64_t took) {
    meter.add({core::JobId{1}, node, cores, seconds(took), seconds(100)}, {});
    return meter.limit_of(node) == nullptr ? 0 : meter.limit_of(node)->cores;
  };
  EXPECT_EQ(run(1, 400), 0U);
  EXPECT_EQ(run(4, 200), 3U);
  EXPECT_EQ(run(2, 100), 3U);
  EXPECT_EQ(run(4, 100), 3U);
  EXPECT_EQ(run(4, 140), 0U);
  EXPECT_EQ(run(8, 200), 7U);
  EXPECT_TRUE(meter.expire(core::at_seconds(345'599)).empty());
  EXPECT_EQ(meter.expire(core::at_seconds(345'600)), std::vector{node});
  EXPECT_FALSE(meter.has_limits());
}

}  // namespace
}  // namespace nexa::coordinator::work_estimator_test
