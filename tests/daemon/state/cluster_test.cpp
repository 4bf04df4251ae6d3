#include "daemon/state/cluster.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "daemon/log/fact_json.hpp"
#include "daemon/state/admission.hpp"
#include "ledger/accounts/check.hpp"
#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::cluster_test {
namespace {

using coordinator::ReplicaEnding;
using core::JobId;
using validator::Outcome;
using validator::ReplicaState;

ledger::Amount has(TestCluster& cluster, const std::string& account) {
  const auto id = cluster->ledger().names().find(account);
  return id ? cluster->ledger().account(*id).available().magnitude : 0;
}

TEST(Cluster, StartsTheReplicasOfAJobOnNodesOfDifferentOwners) {
  TestCluster cluster;
  const JobId job = cluster.ask(small_job());
  const auto& replicas = cluster[job].replicas;
  ASSERT_EQ(replicas.size(), 2U);
  EXPECT_NE(cluster->nodes()[replicas[0].node.value].node.owner,
            cluster->nodes()[replicas[1].node.value].node.owner);
  EXPECT_EQ(cluster.take_effects().size(), 2U);
  EXPECT_NE(replicas[0].nonce, replicas[1].nonce);
}

TEST(Cluster, AcceptsWhatTwoNodesAgreeOnAndPaysThem) {
  TestCluster cluster;
  const JobId job = cluster.ask(small_job());
  cluster.answer_all(job, "42");
  ASSERT_TRUE(cluster[job].decided);
  EXPECT_EQ(cluster[job].decided->outcome, Outcome::accepted);
  EXPECT_EQ(cluster[job].phase(), JobPhase::accepted);
  const auto totals = cluster->paymaster().money().totals(job);
  ASSERT_TRUE(totals);
  EXPECT_GT(totals->reward, 0U);
  EXPECT_GT(totals->fee, 0U);
  EXPECT_EQ(totals->held, totals->reward + totals->fee + totals->arbitration + totals->refund +
                              totals->in_escrow);
  EXPECT_FALSE(cluster->entries_of(job).empty());
  cluster->check();
}

TEST(Cluster, AsksATrustedNodeOrAFurtherOneWhereTwoDisagree) {
  TestCluster cluster;
  const JobId job = cluster.ask(small_job());
  ASSERT_TRUE(cluster.commit(job, 1));
  ASSERT_TRUE(cluster.commit(job, 2));
  ASSERT_TRUE(cluster.reveal(job, 1, "right"));
  ASSERT_TRUE(cluster.reveal(job, 2, "wrong"));
  ASSERT_FALSE(cluster[job].decided);
  ASSERT_EQ(cluster[job].replicas.size(), 3U);
  ASSERT_TRUE(cluster.commit(job, 3));
  ASSERT_TRUE(cluster.reveal(job, 3, "right"));
  ASSERT_TRUE(cluster[job].decided);
  EXPECT_EQ(cluster[job].decided->outcome, Outcome::accepted);
  EXPECT_EQ(cluster[job].replicas[1].verdict.state, ReplicaState::invalid);
  EXPECT_EQ(cluster[job].replicas[0].verdict.state, ReplicaState::valid);
  cluster->check();
}

TEST(Cluster, ReplacesAReplicaWhoseExecutorWasKilled) {
  TestCluster cluster;
  const JobId job = cluster.ask(small_job());
  ASSERT_TRUE(cluster.lose(job, 1, ReplicaEnding::node_lost));
  EXPECT_EQ(cluster[job].replicas.size(), 3U);
  cluster.answer_all(job, "42");
  EXPECT_EQ(cluster[job].phase(), JobPhase::accepted);
  cluster->check();
}

TEST(Cluster, GivesUpAJobThatFailsEverywhereAndChargesForIt) {
  TestCluster cluster;
  const JobId job = cluster.ask(small_job());
  for (int i = 0; i < 10 && !cluster[job].decided; ++i) {
    const auto& replicas = cluster[job].replicas;
    const auto open = std::find_if(replicas.begin(), replicas.end(), [](const auto& replica) {
      return replica.phase == ReplicaPhase::on_node;
    });
    ASSERT_NE(open, replicas.end());
    ASSERT_TRUE(cluster.lose(job, open->replica.value, ReplicaEnding::error));
  }
  EXPECT_EQ(cluster[job].phase(), JobPhase::failed);
  EXPECT_EQ(cluster[job].decided->why, validator::FailedBecause::poison);
  cluster->check();
}

TEST(Cluster, CountsAnEndOnce) {
  TestCluster cluster;
  const JobId job = cluster.ask(small_job());
  ASSERT_TRUE(cluster.commit(job, 1));
  EXPECT_FALSE(cluster.commit(job, 1));
  EXPECT_FALSE(cluster.lose(job, 1, ReplicaEnding::node_lost));
  ASSERT_TRUE(cluster.reveal(job, 1, "42"));
  EXPECT_FALSE(cluster.reveal(job, 1, "43"));
  EXPECT_FALSE(cluster.reveal(job, 7, "42"));
  cluster->check();
}

TEST(Cluster, ConvictsANodeWhoseProofIsFalse) {
  TestCluster cluster;
  const JobId job = cluster.ask(small_job());
  ASSERT_TRUE(cluster.commit(job, 1));
  ResultRevealed fact;
  fact.job = job;
  fact.replica = core::ReplicaId{1};
  fact.proven = false;
  fact.problem = "its statement is that of another node";
  ASSERT_TRUE(cluster.tell(fact));
  const auto standing = cluster->coordinator().validator().standing(cluster[job].replicas[0].node);
  ASSERT_TRUE(standing);
  EXPECT_EQ(standing->strikes.size(), 1U);
  cluster.answer_all(job, "42");
  EXPECT_EQ(cluster[job].replicas[0].verdict.state, ReplicaState::invalid);
}

TEST(Cluster, StopsWhatRunsWhenAJobIsWithdrawnAndGivesTheMoneyBack) {
  TestCluster cluster;
  const JobId job = cluster.ask(small_job());
  cluster.take_effects();
  const auto held = has(cluster, "user:alice");
  ASSERT_TRUE(cluster.tell(JobWithdrawn{.job = job, .by = "alice"}));
  const auto effects = cluster.take_effects();
  EXPECT_EQ(std::count_if(effects.begin(), effects.end(),
                          [](const ClusterEffect& effect) {
                            return std::holds_alternative<StopExecutor>(effect);
                          }),
            2);
  ASSERT_TRUE(cluster.lose(job, 1, ReplicaEnding::aborted));
  ASSERT_TRUE(cluster.lose(job, 2, ReplicaEnding::aborted));
  EXPECT_EQ(cluster[job].phase(), JobPhase::cancelled);
  EXPECT_EQ(cluster[job].decided->reason, "cancelled by alice");
  EXPECT_GT(has(cluster, "user:alice"), held);
  EXPECT_FALSE(cluster.tell(JobWithdrawn{.job = job, .by = "alice"}));
  cluster->check();
}

TEST(Cluster, HoldsAJobUntilWhatItComesAfterIsAccepted) {
  TestCluster cluster;
  const JobId first = cluster.ask(small_job("first"));
  core::JobDescription later = small_job("later");
  later.after = {{first.value}};
  const JobId second = cluster.ask(later);
  EXPECT_EQ(cluster[second].phase(), JobPhase::held);
  cluster.answer_all(first, "1");
  EXPECT_EQ(cluster[second].phase(), JobPhase::running);
  cluster.answer_all(second, "2");
  EXPECT_EQ(cluster[second].phase(), JobPhase::accepted);
}

TEST(Cluster, FailsAJobWhoseForerunnerHasNoResult) {
  TestCluster cluster;
  const JobId first = cluster.ask(small_job("first"));
  core::JobDescription later = small_job("later");
  later.after = {{first.value}};
  const JobId second = cluster.ask(later);
  later.after = {{second.value}};
  const JobId third = cluster.ask(later);
  ASSERT_TRUE(cluster.tell(JobWithdrawn{.job = first, .by = "alice"}));
  EXPECT_EQ(cluster[second].phase(), JobPhase::failed);
  EXPECT_EQ(cluster[third].phase(), JobPhase::failed);
  EXPECT_EQ(cluster[third].decided->reason, "job 2, which it comes after, has no result");
}

TEST(Cluster, GivesUpAtADeadline) {
  TestCluster cluster;
  core::JobDescription job = small_job();
  job.deadline_after = core::seconds(100);
  const JobId id = cluster.ask(job);
  ASSERT_TRUE(cluster->next_wakeup());
  ASSERT_TRUE(cluster.tell_at(cluster.time() + core::seconds(100), Woke{}));
  EXPECT_EQ(cluster[id].phase(), JobPhase::cancelled);
  EXPECT_EQ(cluster[id].decided->reason, "its deadline has passed");
}

TEST(Cluster, SaysWhyAJobCannotBe) {
  TestCluster cluster;
  core::JobDescription job = small_job();
  job.resources.cores = 64;
  auto plan = plan_job(*cluster, job, "alice");
  ASSERT_FALSE(plan);
  EXPECT_EQ(plan.error().code, core::ErrorCode::unsatisfiable);
  EXPECT_EQ(plan.error().where.file, "/resources/cores");

  job = small_job();
  job.tier = "hpc";
  plan = plan_job(*cluster, job, "alice");
  ASSERT_FALSE(plan);
  EXPECT_EQ(plan.error().message, "the nodes of tier 'hpc' are reserved for arbitration");

  job = small_job();
  job.redundancy.target_nresults = 5;
  job.redundancy.min_quorum = 5;
  plan = plan_job(*cluster, job, "alice");
  ASSERT_FALSE(plan);
  EXPECT_EQ(plan.error().where.file, "/redundancy/distinct");

  job = small_job();
  job.money.max_price = core::Credits::from_micro(1);
  plan = plan_job(*cluster, job, "alice");
  ASSERT_FALSE(plan);
  EXPECT_EQ(plan.error().code, core::ErrorCode::refused);

  job = small_job();
  job.time_limit = core::seconds(10'000'000);
  plan = plan_job(*cluster, job, "alice");
  ASSERT_FALSE(plan);
  EXPECT_EQ(plan.error().code, core::ErrorCode::refused);
  EXPECT_NE(plan.error().message.find("alice has 1000.000000 available"), std::string::npos);
}

TEST(Cluster, MovesCreditsThatAreThere) {
  TestCluster cluster;
  ASSERT_TRUE(
      cluster.tell(CreditGranted{.user = "bob", .amount = core::Credits::whole(5), .by = "root"}));
  EXPECT_EQ(has(cluster, "user:bob"), 1'005'000'000U);
  ASSERT_TRUE(cluster.tell(
      CreditTransferred{.from = "bob", .to = "carol", .amount = core::Credits::whole(1005)}));
  EXPECT_EQ(has(cluster, "user:bob"), 0U);
  EXPECT_EQ(has(cluster, "user:carol"), 2'005'000'000U);
  EXPECT_FALSE(cluster.tell(
      CreditTransferred{.from = "bob", .to = "carol", .amount = core::Credits::whole(1)}));
}

TEST(Cluster, DrainsANodeAndTakesItBack) {
  TestCluster cluster;
  for (const char* const node : {"cpu-1", "cpu-2", "cpu-3"}) {
    ASSERT_TRUE(cluster.tell(NodeDrained{.node = node, .undo = false, .by = "root"}));
  }
  const JobId job = cluster.ask(small_job());
  EXPECT_EQ(cluster[job].replicas.size(), 1U);
  ASSERT_TRUE(cluster.tell(NodeDrained{.node = "cpu-2", .undo = true, .by = "root"}));
  EXPECT_EQ(cluster[job].replicas.size(), 2U);
  EXPECT_FALSE(cluster.tell(NodeDrained{.node = "cpu-9", .undo = false, .by = "root"}));
}

TEST(Cluster, TakesAFileWithOtherNodes) {
  TestCluster cluster;
  std::string more = four_nodes;
  more.replace(more.find("cpu-[1-4]"), 9, "cpu-[1-6]");
  more.replace(more.find("lab-[1-4]"), 9, "lab-[1-6]");
  ASSERT_TRUE(cluster->accepts({more}));
  ASSERT_TRUE(cluster.tell(SetupChanged{{more}}));
  EXPECT_EQ(std::count_if(cluster->nodes().begin(), cluster->nodes().end(),
                          [](const NodeRecord& node) { return !node.removed; }),
            7);
  ASSERT_TRUE(cluster.tell(SetupChanged{{four_nodes}}));
  EXPECT_TRUE(cluster->find_node("cpu-6")->removed);
  std::string other = four_nodes;
  other.replace(other.find("example/main"), 12, "example/next");
  EXPECT_FALSE(cluster->accepts({other}));
  std::string larger = four_nodes;
  larger.replace(larger.find("cores: 1"), 8, "cores: 9");
  ASSERT_TRUE(cluster.tell(SetupChanged{{larger}}));
  EXPECT_EQ(cluster->find_node("cpu-1")->spec.capacity.cores, 9U);
}

TEST(Cluster, GoesOnByThePolicyOfAnotherFile) {
  TestCluster cluster;
  for (const char* const node : {"cpu-3", "cpu-4"}) {
    ASSERT_TRUE(cluster.tell(NodeDrained{.node = node, .undo = false, .by = "root"}));
  }
  const JobId first = cluster.ask(small_job());
  core::JobDescription long_job = small_job("long");
  long_job.time_limit = core::seconds(600);
  const JobId later = cluster.ask(long_job);
  const JobId sooner = cluster.ask(small_job("short"));

  std::string file = four_nodes;
  file.replace(file.find("fcfs+easy"), 9, "tuned.yaml");
  const formats::ClusterText tuned{.file = file, .policy = "order: sjf\n"};
  ASSERT_TRUE(cluster->accepts(tuned));
  ASSERT_TRUE(cluster.tell(SetupChanged{tuned}));
  cluster.answer_all(first, "right");
  EXPECT_EQ(cluster[sooner].replicas.size(), 2U);
  EXPECT_TRUE(cluster[later].replicas.empty());
  cluster->check();
}

TEST(Cluster, JobsKeepTheRulesAndPricesThatTheyWereTakenWith) {
  TestCluster cluster;
  const JobId before = cluster.ask(small_job());
  const auto held_before = cluster->paymaster().money().totals(before)->held;
  core::JobDescription capped = small_job("capped");
  capped.after = {{before.value}};
  capped.money.max_price = core::Credits::from_micro(static_cast<std::int64_t>(held_before));
  const JobId later = cluster.ask(capped);

  std::string file = four_nodes;
  file.replace(file.find("target_nresults: 2"), 18, "target_nresults: 3");
  file.replace(file.find("rates=3600000"), 13, "rates=7200000");
  ASSERT_TRUE(cluster->accepts({file}));
  ASSERT_TRUE(cluster.tell(SetupChanged{{file}}));
  const JobId after = cluster.ask(small_job());
  EXPECT_GT(cluster->paymaster().money().totals(after)->held, held_before);
  cluster.answer_all(before, "right");
  cluster.answer_all(after, "right");
  EXPECT_EQ(cluster[before].replicas.size(), 2U);
  EXPECT_EQ(cluster[after].replicas.size(), 3U);
  EXPECT_EQ(cluster->paymaster().money().totals(before)->held, held_before);
  ASSERT_TRUE(cluster[later].decided);
  EXPECT_TRUE(cluster[later].decided->reason.find("more than its cap") != std::string::npos);
  cluster->check();
}

TEST(Cluster, DisputesAreHeardOnATrustedNode) {
  TestCluster cluster;
  const JobId job = cluster.ask(small_job());
  cluster.answer_all(job, "wrong");
  ASSERT_EQ(cluster[job].phase(), JobPhase::accepted);
  ASSERT_TRUE(cluster.tell(DisputeOpened{.job = job, .by = "alice"}));
  ASSERT_EQ(cluster[job].replicas.size(), 3U);
  EXPECT_EQ(cluster->nodes()[cluster[job].replicas[2].node.value].node.name, "hpc-1");
  ASSERT_TRUE(cluster.commit(job, 3));
  ASSERT_TRUE(cluster.reveal(job, 3, "right"));
  ASSERT_TRUE(cluster->disputes().at(job).decided);
  EXPECT_TRUE(cluster->disputes().at(job).upheld);
  EXPECT_EQ(cluster[job].canonical(), core::ReplicaId{3});
  cluster->check();
}

/// What happens to a cluster in a random life, one fact after the other.
class RandomLife {
 public:
  explicit RandomLife(std::uint64_t seed) : state_(seed * 2 + 1) {}

  void live(TestCluster& cluster, int facts) {
    for (int i = 0; i < facts; ++i) step(cluster);
  }

 private:
  std::uint32_t below(std::uint32_t bound) {
    state_ = state_ * 6364136223846793005U + 1442695040888963407U;
    return static_cast<std::uint32_t>((state_ >> 33) % bound);
  }

  void step(TestCluster& cluster) {
    const std::uint32_t what = below(10);
    if (what < 2) {
      core::JobDescription job = small_job();
      if (below(4) == 0 && cluster->next_job().value > 1) {
        job.after = {{1 + below(cluster->next_job().value - 1)}};
      }
      if (below(5) == 0) job.deadline_after = core::seconds(1 + below(100));
      const std::string user = below(2) == 0 ? "alice" : "bob";
      static_cast<void>(
          cluster.tell(JobAsked{.job = cluster->next_job(), .user = user, .description = job})
              .has_value());
      return;
    }
    if (what == 2 && below(8) == 0) {
      reload(cluster);
      return;
    }
    if (what == 2) {
      const std::string node = "cpu-" + std::to_string(1 + below(4));
      static_cast<void>(
          cluster.tell(NodeDrained{.node = node, .undo = below(3) != 0, .by = "root"}).has_value());
      return;
    }
    const std::uint32_t jobs = cluster->next_job().value;
    if (jobs == 1) return;
    const JobId job{1 + below(jobs - 1)};
    if (what == 3 && below(4) == 0) {
      static_cast<void>(cluster.tell(JobWithdrawn{.job = job, .by = "alice"}).has_value());
    } else if (what == 4 && below(4) == 0) {
      static_cast<void>(cluster.tell(DisputeOpened{.job = job, .by = "bob"}).has_value());
    } else {
      move_replica(cluster, job);
    }
  }

  void reload(TestCluster& cluster) {
    constexpr const char* policies[] = {"order: sjf", "backfill: conservative", "order: wfp3"};
    constexpr const char* rules[] = {"target_nresults: 2", "target_nresults: 3",
                                     "vest_results: 1, target_nresults: 2"};
    std::string file = four_nodes;
    file.replace(file.find("fcfs+easy"), 9, "tuned.yaml");
    file.replace(file.find(rules[0]), 18, rules[below(3)]);
    if (below(2) == 0) file.replace(file.find("fee: 0.025"), 10, "fee: 0.050");
    ASSERT_TRUE(cluster.tell(SetupChanged{{.file = file, .policy = policies[below(3)]}}));
  }

  void move_replica(TestCluster& cluster, JobId job) {
    const JobRecord* record = cluster->find(job);
    if (record == nullptr || record->replicas.empty()) return;
    const std::uint32_t replica = 1 + below(static_cast<std::uint32_t>(record->replicas.size()));
    const std::uint32_t what = below(12);
    if (what < 5) {
      static_cast<void>(cluster.commit(job, replica).has_value());
    } else if (what < 10) {
      static_cast<void>(
          cluster.reveal(job, replica, below(6) == 0 ? "wrong" : "right").has_value());
    } else {
      static_cast<void>(
          cluster.lose(job, replica, static_cast<ReplicaEnding>(1 + below(4))).has_value());
    }
  }

  std::uint64_t state_;
};

TEST(Cluster, IsAFunctionOfItsRecordedFacts) {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    TestCluster lived;
    RandomLife(seed).live(lived, 400);
    lived->check();
    std::unique_ptr<Cluster> again;
    int number = 1;
    for (const RecordedFact& recorded : lived.log()) {
      std::string line = to_line(recorded);
      line.pop_back();
      const auto fact = parse_fact_line(line, "facts", ++number);
      ASSERT_TRUE(fact) << fact.error().message << '\n' << line;
      if (!again) {
        again = std::move(*Cluster::found(std::get<Founded>(fact->fact), fact->time, nullptr));
      } else {
        static_cast<void>(again->apply(fact->fact, fact->time).has_value());
      }
      ASSERT_EQ(again->decisions(), recorded.decisions) << line;
      ASSERT_EQ(again->entries(), recorded.entries) << line;
      ASSERT_EQ(to_line({fact->time, fact->fact, fact->decisions, fact->entries}), line + '\n');
    }
    again->check();
  }
}

}  // namespace
}  // namespace nexa::daemon::cluster_test
