// Replicas that wait in the queue of another scheduler, which starts them where and when it likes,
// at times where it must not.
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "coordinator/coordinator.hpp"
#include "core/rng.hpp"
#include "tests/scheduler/test_size.hpp"

namespace nexa::coordinator::delegated_test {
namespace {

constexpr core::TierId workers{0};
constexpr core::TierId judges{1};

using Name = std::pair<core::JobId, core::ReplicaId>;

CoordinatorConfig delegating(validator::ValidatorConfig validation) {
  auto policies = scheduler::parse_policy_set("fcfs+easy");
  return {.policies = std::move(*policies),
          .validation = validation,
          .trusted_tiers = core::TierMask{1} << judges.value,
          .sha256 = base::sha256_of_parts,
          .placement = Placement::by_host};
}

JobContracted job_of(std::uint32_t number, core::Time now, const validator::Redundancy& rules) {
  return {.job = {.id = core::JobId{number},
                  .user = {},
                  .submit = now,
                  .time_limit = core::seconds(100),
                  .request = {.tiers = core::TierMask{1} << workers.value}},
          .rules = rules,
          .value = core::Credits::whole(1),
          .comparator = validator::ComparatorKind::exact,
          .job_class = {}};
}

/// A scheduler with a mind of its own.
class OtherScheduler {
 public:
  OtherScheduler(std::uint64_t seed, std::uint32_t nodes, std::uint32_t owners)
      : seed_(seed), coordinator(delegating({.newcomer_results = 2})) {
    for (std::uint32_t node = 0; node < nodes + 2; ++node) {
      core::NodeSpec spec;
      spec.tier = node < nodes ? workers : judges;
      spec.owner = core::OwnerId{node < nodes ? node % owners : owners};
      specs_.push_back(spec);
      coordinator.add_node(core::NodeId{node}, spec, now);
    }
  }

  void submit(std::uint32_t number, const validator::Redundancy& rules) {
    coordinator.submit(job_of(number, now, rules), now);
  }

  void step() {
    for (const CoordinatorCommand& command : coordinator.step(now)) {
      std::visit([this](const auto& alternative) { on(alternative); }, command);
    }
    coordinator.check();
    EXPECT_EQ(coordinator.queue_length(), queue.size());
    for (const Name& name : std::exchange(killed_, {})) end(name, false);
  }

  /// Starts some of what waits, ends some of what runs, and refuses a little.
  void advance() {
    now += running.empty() ? core::seconds(3600) : core::seconds(10);
    const std::set<Name> waiting = queue;
    for (const Name& name : waiting) {
      if (below(4) == 0) continue;
      if (below(30) == 0) {
        queue.erase(name);
        coordinator.replica_refused(name.first, name.second, false, now);
        continue;
      }
      start(name, core::NodeId{static_cast<std::uint32_t>(below(specs_.size() + 1))});
    }
    step();
    const std::set<Name> runs = running;
    for (const Name& name : runs) {
      if (below(3) != 0) end(name, below(20) != 0);
    }
    step();
  }

  void start(const Name& name, core::NodeId node) {
    queue.erase(name);
    if (coordinator.replica_placed(name.first, name.second, node)) {
      starting_[name] = node.value;
    } else {
      ++misplaced;
      dropped_.insert(name);
    }
  }

  [[nodiscard]] bool is_idle() const { return running.empty() && queue.empty(); }

 private:
  std::uint64_t seed_;
  std::uint64_t draws_ = 0;

 public:
  core::Time now{};
  Coordinator coordinator;
  std::set<Name> queue;
  std::set<Name> running;
  std::map<core::JobId, validator::Outcome> verdicts;
  std::size_t misplaced = 0;

 private:
  void on(const PlaceReplica& place) {
    ASSERT_TRUE(queue.insert({place.job, place.replica}).second) << "it waits already";
  }
  void on(const WithdrawReplica& withdraw) {
    const Name name{withdraw.job, withdraw.replica};
    // What was started on a wrong node, and has no other one, was not asked for anew.
    ASSERT_TRUE(queue.erase(name) == 1 || dropped_.contains(name)) << "it does not wait";
  }
  void on(const scheduler::StartReplica& start) {
    const Name name{start.job, start.replica};
    const auto started = starting_.find(name);
    ASSERT_NE(started, starting_.end()) << "nobody has started it";
    const std::uint32_t node = started->second;
    EXPECT_EQ(start.nodes[0].nodes.first, node);
    EXPECT_EQ(start.until, now + core::seconds(100));
    starting_.erase(started);
    nodes_[name] = node;
    ASSERT_TRUE(machines_of_[start.job].insert(node).second) << "a machine was used twice";
    if (specs_[node].tier == workers) {
      ASSERT_TRUE(owners_of_[start.job].insert(specs_[node].owner).second) << "an owner was";
    }
    running.insert(name);
  }
  void on(const scheduler::CancelReplica& cancel) {
    killed_.emplace_back(cancel.job, cancel.replica);
  }
  void on(const validator::Verdict& verdict) {
    ASSERT_TRUE(verdicts.emplace(verdict.job, verdict.outcome).second) << "a second verdict";
  }
  template <class Other>
  void on(const Other&) {}

  void end(const Name& name, bool with_result) {
    if (running.erase(name) == 0) return;
    if (with_result) {
      core::Digest digest;
      digest.bytes[0] = below(50) == 0 ? static_cast<std::uint8_t>(1 + below(200)) : 0;
      coordinator.tell(
          validator::ResultReported{.job = name.first, .replica = name.second, .digest = digest},
          now);
    } else {
      // Who has left no result has no vote, and its owner may run another replica.
      const core::NodeSpec& spec = specs_[nodes_.at(name)];
      if (spec.tier == workers) owners_of_[name.first].erase(spec.owner);
      coordinator.tell(
          validator::ReplicaFailed{name.first, name.second, validator::FailureKind::error}, now);
    }
    coordinator.replica_left(name.first, name.second, now);
  }

  std::uint64_t below(std::uint64_t bound) {
    return core::random_below({.seed = seed_, .entity = draws_++}, bound);
  }

  std::vector<core::NodeSpec> specs_;
  std::vector<Name> killed_;
  std::set<Name> dropped_;
  std::map<Name, std::uint32_t> starting_;
  std::map<Name, std::uint32_t> nodes_;  ///< where each replica has started
  std::map<core::JobId, std::set<std::uint32_t>> machines_of_;
  std::map<core::JobId, std::set<core::OwnerId>> owners_of_;
};

TEST(Delegated, replicas_stay_queued_for_demoted_nodes_until_these_are_given_up) {
  OtherScheduler host(1, 2, 2);
  host.submit(1, {});
  host.step();
  const std::set<Name> queued = host.queue;
  for (const std::uint32_t node : {0U, 1U}) {
    core::NodeSpec spec;
    spec.owner = core::OwnerId{node};
    host.coordinator.expect_node(core::NodeId{node}, spec, host.now);
    spec.tier = core::TierId{2};
    host.coordinator.revise_node(core::NodeId{node}, spec, host.now);
  }
  host.step();
  EXPECT_EQ(host.queue, queued);
  for (const std::uint32_t node : {0U, 1U})
    host.coordinator.expect_node(core::NodeId{node}, std::nullopt, host.now);
  host.step();
  EXPECT_EQ(host.verdicts.at(core::JobId{1}), validator::Outcome::failed);
}

TEST(Delegated, WhateverTheOtherSchedulerDoesReplicasAreApartAndEveryJobIsDecided) {
  const std::uint64_t cases = nexa::test::fewer_if_slow(20);
  std::size_t misplaced = 0;
  for (std::uint64_t seed = 1; seed <= cases; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    OtherScheduler host(seed, 24, 12);
    constexpr std::uint32_t jobs = 40;
    for (std::uint32_t job = 0; job < jobs; ++job) {
      host.submit(job, {.policy = validator::RedundancyPolicy::fixed});
      if (job % 3 == 0) host.advance();
    }
    for (int round = 0; round < 5000 && !(host.is_idle() && host.verdicts.size() == jobs);
         ++round) {
      host.advance();
      if (HasFatalFailure()) return;
    }
    EXPECT_EQ(host.verdicts.size(), jobs);
    EXPECT_TRUE(host.is_idle());
    misplaced += host.misplaced;
  }
  EXPECT_GT(misplaced, 0U) << "the case that matters did not come up";
}

TEST(Delegated, AllReplicasWaitAtOnce) {
  OtherScheduler host(1, 6, 6);
  host.submit(0, {.policy = validator::RedundancyPolicy::fixed, .target_nresults = 3});
  host.step();
  EXPECT_EQ(host.queue.size(), 3U);
}

/// The jobs whose replicas wait, in the order of a policy: two short ones around a long one, 15 s
/// after the last.
std::vector<std::uint32_t> jobs_in_order(const std::string& policy) {
  CoordinatorConfig config = delegating({});
  config.policies = *scheduler::parse_policy_set(policy);
  Coordinator coordinator(std::move(config));
  for (std::uint32_t node = 0; node < 2; ++node) {
    core::NodeSpec spec;
    spec.owner = core::OwnerId{node};
    coordinator.add_node(core::NodeId{node}, spec, {});
  }
  core::Time now{};
  for (const std::int64_t limit : {20, 2000, 10}) {
    now += core::seconds(100);
    const auto number = static_cast<std::uint32_t>(now.time_since_epoch() / core::seconds(100));
    JobContracted job = job_of(number, now, {.policy = validator::RedundancyPolicy::fixed});
    job.job.time_limit = core::seconds(limit);
    coordinator.submit(job, now);
    coordinator.step(now);
  }
  EXPECT_TRUE(coordinator.replica_placed(core::JobId{1}, core::ReplicaId{2}, core::NodeId{0}));
  std::vector<std::uint32_t> jobs;
  for (const auto& [job, replica] : coordinator.queue_in_order(now + core::seconds(15))) {
    jobs.push_back(job.value);
  }
  return jobs;
}

TEST(Delegated, WhatWaitsIsNamedInTheOrderOfThePolicy) {
  using Jobs = std::vector<std::uint32_t>;
  EXPECT_EQ(jobs_in_order("fcfs+easy"), (Jobs{1, 2, 2, 3, 3}));
  EXPECT_EQ(jobs_in_order("sjf+easy"), (Jobs{3, 3, 1, 2, 2}));
  EXPECT_EQ(jobs_in_order("wfp3+easy"), (Jobs{1, 3, 3, 2, 2})) << "the wait counts until now";
}

TEST(Delegated, AReplicaOnANodeOfTheSameOwnerIsAskedForAnewAwayFromIt) {
  OtherScheduler host(1, 4, 2);
  host.submit(0, {.policy = validator::RedundancyPolicy::fixed});
  host.step();
  host.start({core::JobId{0}, core::ReplicaId{1}}, core::NodeId{0});
  host.start({core::JobId{0}, core::ReplicaId{2}}, core::NodeId{2});
  EXPECT_EQ(host.misplaced, 1U);
  host.step();
  ASSERT_EQ(host.queue.size(), 1U);
  const core::Request request{.tiers = core::TierMask{1} << workers.value};
  const std::vector<core::FaultDomain> avoid{core::FaultDomain::of(core::OwnerId{0})};
  EXPECT_EQ(host.coordinator.ranked_nodes(request, avoid),
            (std::vector<std::vector<core::NodeId>>{{core::NodeId{1}, core::NodeId{3}}}));
}

TEST(Delegated, AJobIsCancelledInTheInstantInWhichItsReplicaWasPlaced) {
  OtherScheduler host(1, 4, 4);
  host.submit(0, {.policy = validator::RedundancyPolicy::fixed});
  host.step();
  host.coordinator.cancel(core::JobId{0}, host.now);
  ASSERT_TRUE(host.coordinator.replica_placed(core::JobId{0}, core::ReplicaId{1}, core::NodeId{0}));
  host.step();
  EXPECT_TRUE(host.is_idle()) << "both replicas are withdrawn, and none starts";
  EXPECT_EQ(host.verdicts.at(core::JobId{0}), validator::Outcome::cancelled);
}

TEST(Delegated, AJobWhoseReplicasTheHostCanNeverRunFails) {
  OtherScheduler host(1, 4, 4);
  host.submit(0, {.policy = validator::RedundancyPolicy::fixed});
  host.step();
  while (!host.queue.empty()) {
    const Name name = *host.queue.begin();
    host.queue.erase(name);
    host.coordinator.replica_refused(name.first, name.second, true, host.now);
    host.step();
  }
  ASSERT_EQ(host.verdicts.size(), 1U);
  EXPECT_EQ(host.verdicts.begin()->second, validator::Outcome::failed);
}

TEST(Delegated, AJobWhoseQuorumNeedsMoreOwnersThanThereAreFailsAtOnce) {
  OtherScheduler host(1, 4, 1);
  host.submit(
      0, {.policy = validator::RedundancyPolicy::fixed, .target_nresults = 3, .min_quorum = 3});
  host.step();
  host.start({core::JobId{0}, core::ReplicaId{1}}, core::NodeId{0});
  host.start({core::JobId{0}, core::ReplicaId{2}}, core::NodeId{1});
  host.start({core::JobId{0}, core::ReplicaId{3}}, core::NodeId{2});
  host.step();
  ASSERT_EQ(host.verdicts.size(), 1U);
  EXPECT_EQ(host.verdicts.begin()->second, validator::Outcome::failed);
}

}  // namespace
}  // namespace nexa::coordinator::delegated_test
