// What another scheduler is told of nodes is what the engine would do with them.
#include <gtest/gtest.h>

#include <utility>
#include <vector>

#include "coordinator/delegated_queue.hpp"
#include "scheduler/engine/engine.hpp"

namespace nexa::coordinator::ranked_nodes_test {
namespace {

using Ranks = std::vector<std::vector<core::NodeId>>;

constexpr std::uint32_t node_count = 12;

/// Of one core. Tiers, trust, GPUs and prices are mixed, and no two prices are equal.
core::NodeSpec mixed_spec(std::uint32_t node) {
  return {.tier = core::TierId{static_cast<std::uint8_t>(node % 3)},
          .capacity = {1, 0, node % 2},
          .price_per_core_hour = core::Credits::whole(1 + node * 5 % node_count),
          .trust_bucket = static_cast<std::uint8_t>(node / 4)};
}

template <class Scheduler>
Scheduler with_mixed_nodes(const char* policy, unsigned numbers_per_tier = 1) {
  scheduler::PolicySet policies = *scheduler::parse_policy_set(policy);
  for (unsigned number = 0; number < core::max_tiers; ++number)
    policies.tier_ranks.emplace_back(static_cast<std::uint8_t>(number / numbers_per_tier));
  Scheduler scheduler(policies);
  for (std::uint32_t node = 0; node < node_count; ++node) {
    core::NodeSpec spec = mixed_spec(node);
    spec.tier.value = static_cast<std::uint8_t>(spec.tier.value * numbers_per_tier);
    scheduler.apply(scheduler::NodeAdded{core::NodeId{node}, spec}, {});
  }
  return scheduler;
}

scheduler::JobSubmitted job_of_one_core(std::uint32_t number) {
  core::Job job;
  job.id = core::JobId{number};
  job.time_limit = core::seconds(100);
  return {.job = job};
}

Ranks as_filled_by(scheduler::Engine engine) {
  for (std::uint32_t job = 0; job < node_count; ++job) engine.apply(job_of_one_core(job), {});
  Ranks filled;
  for (const scheduler::Command& command : engine.step({})) {
    const auto* const start = std::get_if<scheduler::StartReplica>(&command);
    if (start != nullptr) filled.push_back({core::NodeId{start->nodes.front().nodes.first}});
  }
  return filled;
}

TEST(RankedNodes, AreInTheOrderInWhichTheEngineFillsThem) {
  for (const char* policy : {"cheapest_first", "cheapest_first+lowest_tier:weight=20",
                             "cheapest_first+trusted_first:weight=2.3", "cheapest_first+min_trust",
                             "cheapest_first+keep_gpu_nodes"}) {
    const Ranks ranks = with_mixed_nodes<DelegatedQueue>(policy).ranked_nodes({}, {});
    EXPECT_GE(ranks.size(), node_count / 2) << policy;
    EXPECT_EQ(ranks, as_filled_by(with_mixed_nodes<scheduler::Engine>(policy))) << policy;
  }
}

TEST(RankedNodes, DoNotDependOnHowAHostNumbersTiers) {
  const char* const policy = "cheapest_first+lowest_tier:weight=1.3";
  const Ranks simulated = as_filled_by(with_mixed_nodes<scheduler::Engine>(policy));
  EXPECT_EQ(as_filled_by(with_mixed_nodes<scheduler::Engine>(policy, 10)), simulated);
  auto engine = with_mixed_nodes<scheduler::Engine>("fcfs", 10);
  engine.apply(scheduler::PolicyReloaded{policy}, {});
  EXPECT_EQ(as_filled_by(std::move(engine)), simulated);
  auto queue = with_mixed_nodes<DelegatedQueue>("fcfs", 10);
  queue.apply(scheduler::PolicyReloaded{policy}, {});
  EXPECT_EQ(queue.ranked_nodes({}, {}), simulated);
}

TEST(RankedNodes, FollowNodesThatEarnTrustOrLeave) {
  auto queue = with_mixed_nodes<DelegatedQueue>("trusted_first+min_trust:bucket=2");
  core::NodeSpec proven = mixed_spec(1);
  proven.trust_bucket = 3;
  queue.apply(scheduler::NodeChanged{core::NodeId{1}, proven}, {});
  queue.apply(scheduler::NodeRemoved{core::NodeId{8}}, {});
  queue.apply(scheduler::NodeStateChanged{core::NodeId{9}, core::NodeAvailability::draining}, {});
  EXPECT_EQ(queue.ranked_nodes({}, {}),
            (Ranks{{core::NodeId{1}}, {core::NodeId{10}, core::NodeId{11}}}));
}

TEST(RankedNodes, ANewFilterHoldsForWhatWaitsAlready) {
  auto queue = with_mixed_nodes<DelegatedQueue>("fcfs");
  queue.apply(job_of_one_core(1), {});
  EXPECT_TRUE(queue.step({}, [](core::JobId) { return false; }).empty());
  queue.apply(scheduler::PolicyReloaded{"min_trust"}, {});
  EXPECT_FALSE(queue.may_run_on(core::JobId{1}, core::NodeId{3}));
  EXPECT_TRUE(queue.may_run_on(core::JobId{1}, core::NodeId{4}));
  queue.apply(scheduler::PolicyReloaded{"min_trust:bucket=3"}, {});
  const auto commands = queue.step({}, [](core::JobId) { return false; });
  ASSERT_EQ(commands.size(), 1U);
  EXPECT_TRUE(std::holds_alternative<scheduler::RejectJob>(commands.front()));
}

}  // namespace
}  // namespace nexa::coordinator::ranked_nodes_test
