// Whom a cluster holds to blame, and how a node comes back.
#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <vector>

#include "daemon/state/cluster.hpp"
#include "formats/hardware/control_kernels.hpp"
#include "protocol/control_job.hpp"
#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::cluster_trust_test {
namespace {

using core::JobId;
using validator::Outcome;
using validator::ReplicaState;

std::string with_arbiters(const std::string& names) {
  return R"(
name: test.example/trust
policy: fcfs+easy
nodes:
  - {name: "cpu-[1-4]", tier: cpu, owner: "lab-[1-4]", cores: 1, memory: 2 GiB, stake: 10}
  - {name: ")" +
         names + R"(", tier: hpc, owner: centre, cores: 2, memory: 4 GiB, stake: 100}
validation:
  {policy: fixed, target_nresults: 2, min_quorum: 2, max_success_results: 3, trusted_tier: hpc,
   p_trusted: 0, p_trusted_newcomers: 0, wrong: {after: 1, first: 1h, longest: 1d}}
credits: {price: "flat_per_tier:rates=3600000,fixed=10000", stake_per_replica: 1}
welcome: 1000
)";
}

/// Every replica of a job hands in what `answer` says of its number, until the job is decided.
template <class Answer>
void answer_each(TestCluster& cluster, JobId job, Answer answer) {
  for (int round = 0; round < 20 && !cluster[job].decided; ++round) {
    std::vector<std::uint32_t> open;
    for (const ReplicaRecord& replica : cluster[job].replicas) {
      if (replica.phase == ReplicaPhase::on_node) open.push_back(replica.replica.value);
    }
    for (const std::uint32_t replica : open) ASSERT_TRUE(cluster.commit(job, replica));
    for (const std::uint32_t replica : open) {
      ASSERT_TRUE(cluster.reveal(job, replica, answer(replica)));
    }
  }
}

/// Submits the first control job that is wanted. Its known answer is "truth".
JobId ask_control(TestCluster& cluster, const core::JobDescription& description) {
  const JobId job = cluster->next_job();
  const core::NodeId node = cluster->controls().wanted.at(0);
  EXPECT_TRUE(cluster.tell(ControlAsked{.job = job,
                                        .node = cluster->nodes()[node.value].node.name,
                                        .user = "root",
                                        .description = description,
                                        .answer = base::sha256("truth")}));
  return job;
}

void run_control(TestCluster& cluster, const core::JobDescription& description,
                 const std::string& answer) {
  cluster.answer_all(ask_control(cluster, description), answer);
}

class AJobWithoutOneAnswer : public ::testing::TestWithParam<const char*> {};

// Such as one that writes the time into its result.
TEST_P(AJobWithoutOneAnswer, FailsAndNobodyIsToBlame) {
  TestCluster cluster(with_arbiters(GetParam()));
  const JobId job = cluster.ask(small_job());
  answer_each(cluster, job, [](std::uint32_t replica) { return std::to_string(replica); });
  ASSERT_TRUE(cluster[job].decided);
  EXPECT_EQ(cluster[job].decided->outcome, Outcome::failed);
  for (const ReplicaRecord& replica : cluster[job].replicas) {
    EXPECT_EQ(replica.verdict.state, ReplicaState::inconclusive) << replica.replica.value;
  }
  for (const NodeRecord& node : cluster->nodes()) EXPECT_FALSE(node.quarantine) << node.node.name;
  cluster->check();
}

INSTANTIATE_TEST_SUITE_P(Arbiters, AJobWithoutOneAnswer, ::testing::Values("hpc-1", "hpc-[1-2]"));

TEST(ClusterTrust, ASecondTrustedNodeOfTheSameOwnerIsAskedWhereNobodySharesTheFirstResult) {
  TestCluster cluster(with_arbiters("hpc-[1-2]"));
  const JobId job = cluster.ask(small_job());
  answer_each(cluster, job, [&](std::uint32_t replica) {
    const core::NodeId node = cluster[job].find(core::ReplicaId{replica})->node;
    const bool is_trusted = cluster->nodes()[node.value].node.tier == "hpc";
    return is_trusted ? std::string("right") : std::to_string(replica);
  });
  ASSERT_TRUE(cluster[job].decided);
  EXPECT_EQ(cluster[job].decided->outcome, Outcome::accepted);
  std::uint32_t trusted = 0;
  for (const ReplicaRecord& replica : cluster[job].replicas) {
    trusted += replica.verdict.state == ReplicaState::valid ? 1 : 0;
  }
  EXPECT_EQ(trusted, 2U);
}

TEST(ClusterTrust, AConvictedNodeStakesAgainAndWorksWhenItsQuarantineIsOver) {
  TestCluster cluster(with_arbiters("hpc-1"));
  const JobId job = cluster.ask(small_job());
  const core::NodeId liar = cluster[job].replicas[0].node;
  answer_each(cluster, job,
              [](std::uint32_t replica) { return std::string(replica == 1 ? "lie" : "truth"); });
  const auto stake = [&] {
    const auto account = cluster->ledger().names().find("stake:" + std::to_string(liar.value));
    return cluster->ledger().account(*account).balance().magnitude;
  };
  ASSERT_FALSE(cluster->nodes()[liar.value].quarantine);
  run_control(cluster, protocol::builtin_control({}), "lie");
  ASSERT_TRUE(cluster->nodes()[liar.value].quarantine);
  EXPECT_EQ(stake(), 0U);
  ASSERT_TRUE(cluster.tell_at(cluster.time() + core::seconds(7200), Woke{}));
  EXPECT_FALSE(cluster->nodes()[liar.value].quarantine);
  EXPECT_FALSE(cluster->nodes()[liar.value].without_stake);
  EXPECT_EQ(stake(), 10'000'000U);
  cluster->check();
}

TEST(ClusterTrust, APardonAfterTheQuarantineRefundsNothingMore) {
  TestCluster cluster(with_arbiters("hpc-1"));
  ASSERT_TRUE(cluster.tell(ScreeningAsked{.node = "cpu-1", .by = "root"}));
  run_control(cluster, protocol::builtin_control({}), "lie");
  const NodeRecord& node = *cluster->find_node("cpu-1");
  ASSERT_TRUE(node.quarantine);
  ASSERT_TRUE(cluster.tell_at(node.quarantine->until, Woke{}));
  ASSERT_TRUE(cluster.tell(PardonGranted{.node = "cpu-1", .reason = "repaired", .by = "root"}));
  EXPECT_EQ(node.screening.pardon->refund.micro(), 0);
  cluster->check();
}

TEST(ClusterTrust, AWaitingJobStartsAtTheInstantAQuarantineEnds) {
  TestCluster cluster(with_arbiters("hpc-1"));
  ASSERT_TRUE(cluster.tell(ScreeningAsked{.node = "cpu-1", .by = "root"}));
  run_control(cluster, protocol::builtin_control({}), "lie");
  for (const char* const name : {"cpu-2", "cpu-3", "cpu-4"}) {
    ASSERT_TRUE(cluster.tell(NodeDrained{.node = name, .undo = false, .by = "root"}));
  }
  const JobId job = cluster.ask(small_job());
  ASSERT_EQ(cluster[job].phase(), JobPhase::waiting);
  ASSERT_TRUE(cluster.tell_at(cluster->find_node("cpu-1")->quarantine->until, Woke{}));
  EXPECT_EQ(cluster[job].phase(), JobPhase::running);
}

TEST(ClusterTrust, ANodeOfAnOlderReleaseDoesNotFailTheBuiltInControlJob) {
  TestCluster cluster(with_arbiters("hpc-1"));
  for (int round = 0; round < 5; ++round) {
    ASSERT_TRUE(cluster.tell(ScreeningAsked{.node = "cpu-1", .by = "root"}));
    const JobId job = ask_control(cluster, protocol::builtin_control({}));
    ASSERT_TRUE(cluster.lose(job, 1, coordinator::ReplicaEnding::error));
    EXPECT_EQ(cluster[job].phase(), JobPhase::cancelled);
  }
  EXPECT_FALSE(cluster->find_node("cpu-1")->quarantine);
  EXPECT_EQ(cluster->find_node("cpu-1")->screening.inconclusive, 5U);
  cluster->check();
}

// Nodes of all releases and architectures must give this text. It was computed independently,
// with arbitrary-precision integers.
TEST(ControlKernels, GiveTheKnownChecksumsAndEachDependsOnTheSeed) {
  const std::string text = formats::run_control_kernels(base::sha256("seed"));
  EXPECT_EQ(text,
            "algebra c9466d2e1b888da6\n"
            "integer 254b00a33f40fa55\n"
            "hashing 578938f519da1e21\n"
            "compression 4c966908cb798be9\n"
            "memory bf6bc35121cb8ecd\n");
  std::istringstream other(formats::run_control_kernels(base::sha256("another seed")));
  for (std::string line; std::getline(other, line);) EXPECT_EQ(text.find(line), std::string::npos);
}

}  // namespace
}  // namespace nexa::daemon::cluster_trust_test
