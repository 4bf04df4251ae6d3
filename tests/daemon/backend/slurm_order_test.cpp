// How the order of a policy becomes priorities of Slurm's jobs.
#include "daemon/backend/slurm_order.hpp"

#include <gtest/gtest.h>

#include <array>
#include <limits>
#include <map>
#include <numeric>

namespace nexa::daemon::slurm_order_test {
namespace {

constexpr std::uint32_t weight = 1000;

/// Waiting replicas in the order that the policy gives them, numbered from 1.
std::vector<SlurmJob> queue_of(std::uint32_t length) {
  std::vector<SlurmJob> jobs(length);
  for (std::uint32_t place = 0; place < length; ++place) {
    jobs[place].key = {core::JobId{place + 1}, core::ReplicaId{1}, 0};
  }
  return jobs;
}

/// They have just one order, which is worth `weight`.
std::vector<SiteFactor> changes_of(const std::vector<SlurmJob>& jobs) {
  WeighedOrder order{weight, std::vector<double>(jobs.size())};
  std::iota(order.ranks.begin(), order.ranks.end(), 0.0);
  return site_factor_changes(jobs, std::array{order});
}

/// Changes what is to be changed, as Slurm would, until nothing is; returns how much that was.
std::size_t settle(std::vector<SlurmJob>& jobs) {
  std::size_t count = 0;
  while (true) {
    const auto changes = changes_of(jobs);
    EXPECT_LE(changes.size(), 100U);
    if (changes.empty()) return count;
    count += changes.size();
    for (const SiteFactor& change : changes) {
      for (SlurmJob& job : jobs) {
        if (job.key == change.key) job.site_factor = change.value;
      }
    }
  }
}

TEST(SlurmOrder, TheFirstGetsAllOfTheWeightAndTheLastNothing) {
  EXPECT_TRUE(changes_of({}).empty());
  EXPECT_TRUE(changes_of(queue_of(1)).empty());
  std::vector<SlurmJob> jobs = queue_of(3);
  settle(jobs);
  EXPECT_EQ(jobs[0].site_factor, 1000U);
  EXPECT_EQ(jobs[1].site_factor, 500U);
  EXPECT_EQ(jobs[2].site_factor, 0U);
}

TEST(SlurmOrder, NobodyIsBeforeWhomThePolicyPrefers) {
  std::vector<SlurmJob> jobs = queue_of(997);
  settle(jobs);
  for (std::size_t place = 1; place < jobs.size(); ++place) {
    EXPECT_LE(jobs[place].site_factor, jobs[place - 1].site_factor);
  }
  EXPECT_GT(jobs[100].site_factor, jobs[300].site_factor);
}

TEST(SlurmOrder, FewJobsChangeWhenALongQueueMovesOn) {
  std::vector<SlurmJob> jobs = queue_of(1000);
  settle(jobs);
  jobs.erase(jobs.begin());
  EXPECT_LE(settle(jobs), 10U);
}

TEST(SlurmOrder, WhoIsFurthestFromTheRightPlaceComesFirst) {
  std::vector<SlurmJob> jobs = queue_of(1000);
  settle(jobs);
  SlurmJob urgent;
  urgent.key = {core::JobId{5000}, core::ReplicaId{1}, 0};
  jobs.insert(jobs.begin(), urgent);
  const auto changes = changes_of(jobs);
  ASSERT_FALSE(changes.empty());
  EXPECT_EQ(changes.front(), (SiteFactor{urgent.key, weight}));
}

TEST(SlurmOrder, OrdersAddUpAndJobsOfOneRankGetTheSame) {
  constexpr double never = std::numeric_limits<double>::infinity();
  const std::vector<SlurmJob> jobs = queue_of(4);
  const std::array orders{WeighedOrder{100, {0, 1, 2, 3}},
                          WeighedOrder{1000, {never, never, 5, never}},
                          WeighedOrder{10, {7, 7, 7, 7}}};
  std::map<std::uint64_t, std::uint32_t> values;
  for (const SiteFactor& change : site_factor_changes(jobs, orders)) {
    values[change.key.job.value] = change.value;
  }
  EXPECT_EQ(values, (std::map<std::uint64_t, std::uint32_t>{{1, 100}, {2, 60}, {3, 1030}}));
}

}  // namespace
}  // namespace nexa::daemon::slurm_order_test
