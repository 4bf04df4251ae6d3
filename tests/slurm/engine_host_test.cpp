// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/scheduling/engine_host.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tests/slurm/made_up_slurm.hpp"

namespace nexa::slurm::scheduling::engine_host_test {
namespace {

using Jobs = std::vector<std::uint32_t>;

scheduler::PolicySet policies(std::string_view text) {
  return *scheduler::parse_policy_set(text);
}

/// Tells another engine the same, and compares what it decides.
class Repeater final : public scheduler::Recorder {
 public:
  explicit Repeater(std::string_view text) : engine_(policies(text)) {}

  void on_event(const scheduler::Event& event) override { engine_.apply(event); }
  void on_step(core::Time now, std::span<const scheduler::Command> commands) override {
    const auto repeated = engine_.step(now);
    ASSERT_EQ(repeated.size(), commands.size());
    for (std::size_t i = 0; i < commands.size(); ++i) {
      EXPECT_EQ(to_text(repeated[i]), to_text(commands[i]));
    }
  }

 private:
  scheduler::Engine engine_;
};

TEST(EngineHost, StartsJobsInTheOrderOfThePolicy) {
  MadeUpSlurm slurm({4});
  EngineHost host(policies("sjf"), nullptr);
  slurm.submit(1, {.cores = 4, .minutes = 9});
  slurm.submit(2, {.cores = 4, .minutes = 3});
  slurm.submit(3, {.cores = 4, .minutes = 6});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{2}));
  EXPECT_EQ(host.first_in_queue(), 3U);
  EXPECT_EQ(slurm.let_decide(host), (Jobs{}));
  slurm.end(2);
  EXPECT_EQ(slurm.let_decide(host), (Jobs{3}));
}

TEST(EngineHost, LetsAFurtherReplicaWaitWhereItsJobDid) {
  MadeUpSlurm slurm({4});
  EngineHost host(policies("fcfs"), nullptr);
  for (const std::uint32_t job : {1U, 2U}) slurm.submit(job, {.cores = 4, .replica_of = job});
  slurm.submit(3, {.cores = 4});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{1}));
  slurm.submit(4, {.cores = 4, .replica_of = 2});
  slurm.submit(5, {.cores = 4, .replica_of = 1});
  slurm.submit(6, {.cores = 4, .replica_of = 1});
  Jobs started;
  for (std::uint32_t running = 1; running != 0; running = started.back()) {
    slurm.end(running);
    const Jobs next = slurm.let_decide(host);
    started.push_back(next.empty() ? 0 : next.front());
  }
  EXPECT_EQ(started, (Jobs{5, 6, 2, 4, 3, 0}));
}

TEST(EngineHost, LetsASmallJobPassWhoDelaysNobody) {
  MadeUpSlurm slurm({4});
  EngineHost host(policies("fcfs+easy"), nullptr);
  slurm.submit(1, {.cores = 3, .minutes = 10});
  slurm.submit(2, {.cores = 4, .minutes = 10});
  slurm.submit(3, {.cores = 1, .minutes = 20});
  slurm.submit(4, {.cores = 1, .minutes = 5});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{1, 4}));
}

TEST(EngineHost, KnowsAtOnceWhatRunsAlready) {
  MadeUpSlurm slurm({4, 4});
  slurm.submit(1, {.cores = 3, .minutes = 10});
  slurm.submit(2, {.cores = 2, .minutes = 10});
  slurm.run_on(1, 0);
  slurm.run_on(2, 1);
  EngineHost host(policies("fcfs+easy"), nullptr);
  slurm.submit(3, {.cores = 4, .minutes = 10});
  slurm.submit(4, {.cores = 2, .minutes = 5});
  slurm.submit(5, {.cores = 2, .minutes = 5});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{4}));
  EXPECT_EQ(slurm.nodes_of(4), (Jobs{1}));
  slurm.end(1);
  EXPECT_EQ(slurm.let_decide(host), (Jobs{3}));
  host.check();
}

TEST(EngineHost, LearnsThatAJobRunsElsewhere) {
  MadeUpSlurm slurm({2, 2});
  EngineHost host(policies("fcfs"), nullptr);
  slurm.submit(1, {.cores = 2});
  slurm.place_next_on(1);
  EXPECT_EQ(slurm.let_decide(host), (Jobs{1}));
  slurm.submit(2, {.cores = 2});
  slurm.submit(3, {.cores = 1});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{2}));
  EXPECT_EQ(slurm.nodes_of(2), (Jobs{0}));
  host.check();
}

TEST(EngineHost, OffersARefusedJobAgainAfterPausesThatGrow) {
  MadeUpSlurm slurm({4});
  EngineHost host(policies("fcfs"), nullptr);
  slurm.submit(1, {.cores = 4});
  slurm.submit(2, {.cores = 4});
  slurm.refuse(1);
  EXPECT_EQ(slurm.let_decide(host), (Jobs{}));
  EXPECT_EQ(slurm.let_decide(host), (Jobs{2})) << "nobody waits for who is refused";
  slurm.end(2);
  for (int i = 0; i < 600; ++i) slurm.let_decide(host, core::seconds(1));
  EXPECT_GE(slurm.refusals(), 20) << "in ten minutes";
  EXPECT_LE(slurm.refusals(), 40);
  slurm.allow(1);
  slurm.advance(core::seconds(30));
  EXPECT_EQ(slurm.let_decide(host), (Jobs{1}));
}

TEST(EngineHost, AsksSlurmWhereTheEngineSeesNoWay) {
  MadeUpSlurm slurm({2});
  EngineHost host(policies("fcfs"), nullptr);
  slurm.submit(1, {.cores = 3});
  slurm.submit(2, {.cores = 2});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{2}));
  EXPECT_EQ(slurm.refusals(), 1) << "of job 1, on any nodes";
  slurm.add_node(4);
  EXPECT_EQ(slurm.let_decide(host, core::seconds(1)), (Jobs{1}));
  host.check();
}

TEST(EngineHost, StartsTasksOfAnArrayOneByOne) {
  MadeUpSlurm slurm({3});
  EngineHost host(policies("fcfs"), nullptr);
  slurm.submit(1, {.cores = 1, .tasks = 5});
  slurm.submit(2, {.cores = 1});
  EXPECT_EQ(slurm.let_decide(host).size(), 3U);
  EXPECT_EQ(slurm.waiting_tasks(1), 2U);
  slurm.end_all();
  const Jobs started = slurm.let_decide(host);
  EXPECT_EQ(started.size(), 3U);
  EXPECT_EQ(started.back(), 2U) << "it came after the array";
  EXPECT_EQ(slurm.waiting_tasks(1), 0U);
  host.check();
}

TEST(EngineHost, KeepsJobsInTheirPartitions) {
  MadeUpSlurm slurm({4, 4, 4});
  slurm.set_partitions({"a", "a", "b"});
  EngineHost host(policies("fcfs+easy"), nullptr);
  slurm.submit(1, {.cores = 4, .nodes = {2}});
  slurm.submit(2, {.cores = 4, .nodes = {2}});
  slurm.submit(3, {.cores = 4, .nodes = {1}});
  slurm.submit(4, {.cores = 1, .nodes = {0, 1}});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{1, 3, 4}));
  EXPECT_EQ(slurm.nodes_of(1), (Jobs{2}));
  EXPECT_EQ(slurm.nodes_of(3), (Jobs{1}));
  EXPECT_EQ(slurm.nodes_of(4), (Jobs{0}));
}

TEST(EngineHost, FollowsChangesOfWaitingAndRunningJobs) {
  MadeUpSlurm slurm({4});
  EngineHost host(policies("sjf+easy"), nullptr);
  slurm.submit(1, {.cores = 3, .minutes = 10});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{1}));
  slurm.submit(2, {.cores = 4, .minutes = 1});
  slurm.submit(3, {.cores = 1, .minutes = 15});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{}));
  slurm.set_minutes(1, 20);
  EXPECT_EQ(slurm.let_decide(host), (Jobs{3})) << "job 2 has to wait longer for job 1 now";
  slurm.submit(4, {.cores = 4, .minutes = 2});
  slurm.let_decide(host);
  EXPECT_EQ(host.first_in_queue(), 2U);
  slurm.set_minutes(2, 3);
  slurm.let_decide(host);
  EXPECT_EQ(host.first_in_queue(), 4U);
  slurm.cancel(4);
  slurm.let_decide(host);
  EXPECT_EQ(host.first_in_queue(), 2U);
  host.check();
}

TEST(EngineHost, UsesNodesAsTheyAreNow) {
  MadeUpSlurm slurm({2, 2});
  EngineHost host(policies("fcfs"), nullptr);
  slurm.close(0);
  slurm.submit(1, {.cores = 2});
  slurm.submit(2, {.cores = 2});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{1}));
  EXPECT_EQ(slurm.nodes_of(1), (Jobs{1}));
  slurm.resize(1, 4);
  EXPECT_EQ(slurm.let_decide(host), (Jobs{})) << "its size is learnt when it is idle";
  slurm.end(1);
  slurm.submit(3, {.cores = 2});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{2, 3}));
  slurm.forget_node(1);
  slurm.submit(4, {.cores = 1});
  slurm.let_decide(host);
  EXPECT_TRUE(slurm.waits(4));
  host.check();
}

TEST(EngineHost, LeavesANodeAloneThatHasMoreJobsThanCores) {
  MadeUpSlurm slurm({2, 1});
  slurm.submit(1, {.cores = 2});
  slurm.submit(2, {.cores = 1});
  slurm.run_on(1, 0);
  slurm.run_on(2, 0);
  EngineHost host(policies("fcfs"), nullptr);
  slurm.submit(3, {.cores = 1});
  slurm.submit(4, {.cores = 1});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{3}));
  slurm.end(1);
  slurm.let_decide(host);
  slurm.end(2);
  EXPECT_EQ(slurm.let_decide(host), (Jobs{4}));
  host.check();
}

TEST(EngineHost, TakesOtherPoliciesWhileJobsWait) {
  MadeUpSlurm slurm({1});
  EngineHost host(policies("fcfs"), nullptr);
  for (const std::uint32_t job : {1U, 2U, 3U}) slurm.submit(job, {.minutes = 10 - job});
  EXPECT_EQ(slurm.let_decide(host), (Jobs{1}));
  host.reload("sjf");
  slurm.end(1);
  EXPECT_EQ(slurm.let_decide(host), (Jobs{3}));
}

/// Whatever happens: the engine's books are right, a second engine that is told the same decides
/// the same, and all jobs end. Now and then slurmctld starts anew.
void live_through(const std::string& text, std::uint64_t seed) {
  Dice dice(seed);
  const bool places_oddly = seed % 2 == 0;
  const auto below = [&dice](std::uint32_t bound) { return dice.below(bound); };
  MadeUpSlurm slurm({4, 4, 8, 2, 8});
  slurm.set_partitions({"a", "a", "b", "b", "b"});
  std::unique_ptr<Repeater> repeater;
  std::unique_ptr<EngineHost> host;
  for (std::uint32_t job = 1; job <= 300; ++job) {
    if (job % 70 == 1) {
      host = nullptr;
      repeater = std::make_unique<Repeater>(text);
      host = std::make_unique<EngineHost>(policies(text), repeater.get());
    }
    slurm.submit(job * 10, {.cores = 1 + below(4),
                            .minutes = 1 + below(50),
                            .tasks = below(5) == 0 ? 1 + below(4) : 1,
                            .nodes = below(3) == 0 ? Jobs{2, 4} : Jobs{},
                            .replica_of = below(3) == 0 ? 1 + below(20) : 0});
    if (places_oddly && below(4) == 0) slurm.place_next_on(below(5));
    if (below(9) == 0) slurm.cancel(10 * (1 + below(job)));
    if (below(7) == 0) slurm.set_minutes(10 * (1 + below(job)), 1 + below(60));
    if (below(9) == 0) slurm.close(below(5));
    if (below(5) == 0) slurm.open_all();
    slurm.end_some(dice);
    slurm.let_decide(*host, core::Duration{below(5'000'000)});
    host->check();
  }
  slurm.open_all();
  for (int i = 0; i < 3000 && slurm.has_jobs(); ++i) {
    slurm.end_some(dice);
    slurm.let_decide(*host, core::seconds(1));
  }
  EXPECT_FALSE(slurm.has_jobs());
  EXPECT_TRUE(places_oddly || slurm.refusals() == 0) << "the engine knows what is free";
}

TEST(EngineHost, SurvivesWhateverHappens) {
  for (const char* const text : {"fcfs", "sjf+easy", "wfp3+easy", "fcfs+conservative"}) {
    SCOPED_TRACE(text);
    for (std::uint64_t seed = 1; seed <= 4; ++seed) live_through(text, seed);
  }
}

}  // namespace
}  // namespace nexa::slurm::scheduling::engine_host_test
