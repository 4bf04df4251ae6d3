// Which of Slurm's nodes a job and each of its replicas may use.
#include "daemon/backend/slurm_nodes.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/crypto/note_key.hpp"
#include "daemon/backend/slurm_submission.hpp"
#include "daemon/store/history_file.hpp"
#include "formats/slurm/slurm_values.hpp"
#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::slurm_nodes_test {
namespace {

using core::JobId;
using core::ReplicaId;
using Names = std::vector<std::string>;

TEST(SlurmConstraint, IsEvaluatedFromLeftToRight) {
  const Names features{"intel", "ib"};
  for (const char* met : {"", "ib", "intel&ib", "intel,ib", "amd|intel", "(amd|intel)&ib",
                          "amd&gpu|ib", "intel|(amd&gpu)", "[a|b]", "gpu*2"}) {
    EXPECT_TRUE(formats::meets_constraint(features, met)) << met;
  }
  for (const char* unmet : {"int", "intel&gpu", "intel,gpu", "intel|amd&gpu", "ib&(amd|arm)"}) {
    EXPECT_FALSE(formats::meets_constraint(features, unmet)) << unmet;
  }
}

const std::string six_nodes = R"(name: test.example/slurm
nodes:
  - {name: "n[1-3]", tier: cpu, owner: ada, cores: 4, memory: 8 GiB}
  - {name: "n[4-6]", tier: cpu, owner: "lab-[4-6]", cores: 4, memory: 8 GiB}
validation: {policy: fixed, target_nresults: 2, min_quorum: 2}
welcome: 1000
slurm: {listen: "127.0.0.1:7310", enrol: true}
)";

/// Ada's nodes are also in the partition `ada`, and have InfiniBand. `n7` is only known to Slurm.
class NodesOfSlurm : public ::testing::Test {
 protected:
  NodesOfSlurm() {
    nodes_.default_partition = "all";
    for (int number = 1; number <= 7; ++number) {
      SlurmNode& node = nodes_.by_name['n' + std::to_string(number)];
      node.name = 'n' + std::to_string(number);
      node.partitions = number <= 3 ? Names{"all", "ada"} : Names{"all"};
      if (number <= 3) node.features = {"ib"};
    }
    job_.isolation = core::Isolation::native;
    job_.native.directory = "/home/alice";
  }

  std::string refusal() {
    const auto fits = fit_to_nodes(*cluster_, nodes_, job_);
    return fits ? "" : fits.error().message;
  }

  SlurmSubmission submission(JobId job, std::uint32_t replica) {
    const QueuedReplica* const queued = cluster_[job].find_queued(ReplicaId{replica});
    if (queued == nullptr) throw std::runtime_error("the replica is not queued");
    return submission_of(*cluster_, nodes_, cluster_[job], *queued).value();
  }

  TestCluster cluster_{six_nodes};
  SlurmNodes nodes_;
  core::JobDescription job_ = small_job();
};

TEST_F(NodesOfSlurm, MustBeEnoughForAllReplicas) {
  job_.resources.nodes = 3;
  EXPECT_EQ(refusal(), "");
  job_.slurm.exclude = "n6";
  EXPECT_EQ(refusal(),
            "2 replicas on 3 nodes each need 6 distinct nodes, but the job can run on only 5");
  job_.slurm.constraint = "ib";
  EXPECT_TRUE(refusal().ends_with("only 3"));
  job_.slurm = {};
  job_.slurm.partition = "ada";
  EXPECT_TRUE(refusal().ends_with("only 3"));
  job_.resources.gpus = 1;
  EXPECT_TRUE(refusal().ends_with("only 0"));
}

TEST_F(NodesOfSlurm, MustBeInTheClusterFileToBeRequested) {
  job_.slurm.nodelist = "n[6-7]";
  EXPECT_EQ(refusal(), "no replica can run on the requested node n7");
}

TEST_F(NodesOfSlurm, OfOneOwnerOnlyHaveToBeDistinct) {
  ASSERT_EQ(refusal(), "");
  EXPECT_FALSE(job_.redundancy.distinct);
  job_.slurm.partition = "ada";
  ASSERT_EQ(refusal(), "");
  EXPECT_EQ(job_.redundancy.distinct, Names{"machine"});
}

TEST_F(NodesOfSlurm, ThatTheJobRequestsGoToItsFirstReplicaAlone) {
  job_.slurm.nodelist = "n1";
  job_.slurm.exclude = "n6";
  const JobId job = cluster_.ask(job_);
  EXPECT_EQ(submission(job, 1).wishes.nodelist, "n1");
  EXPECT_EQ(submission(job, 1).exclude, (Names{"n7", "n6"}));
  EXPECT_EQ(submission(job, 2).wishes.nodelist, "");
  EXPECT_EQ(submission(job, 2).exclude, (Names{"n[1-3,7]", "n6"}));
  EXPECT_EQ(submission(job, 2).features, "") << "these nodes have no features for their tiers";
}

TEST_F(NodesOfSlurm, AreNotSharedByReplicasOnSeveralNodes) {
  job_.resources.nodes = 2;
  ASSERT_EQ(refusal(), "");
  const JobId job = cluster_.ask(job_);
  const auto place = [&](std::uint32_t replica, std::uint32_t attempt, const Names& on) {
    return cluster_.tell(ReplicaPlaced{job, ReplicaId{replica}, attempt, on[0], 0, {on[1]}});
  };
  ASSERT_TRUE(place(1, 0, {"n1", "n4"}));
  std::uint32_t attempt = 0;
  for (const Names& on : {Names{"n4", "n5"}, {"n5", "n4"}, {"n5", "n1"}, {"n5", "n7"}}) {
    EXPECT_FALSE(place(2, attempt++, on)) << on[0] << ',' << on[1];
  }
  EXPECT_EQ(submission(job, 2).exclude, Names{"n[1,4,7]"});
  EXPECT_TRUE(place(2, attempt, {"n2", "n5"}));
  cluster_->check();
}

TEST_F(NodesOfSlurm, GetOneControlJobForRequestsThatPrecedeIt) {
  ASSERT_TRUE(cluster_.tell(ScreeningAsked{"n4", "test"}));
  ASSERT_TRUE(cluster_.tell(NodeFenced{"n4", FenceStage::testing, JobId{9}, "core 2"}));
  EXPECT_EQ(cluster_->controls().wanted.size(), 1U);
  // A log of 0.4.0 has a job for each request, and must replay.
  for (int request = 0; request < 2; ++request) {
    EXPECT_TRUE(cluster_.tell(ControlAsked{.job = cluster_->next_job(),
                                           .node = "n4",
                                           .user = "root",
                                           .description = small_job("control"),
                                           .answer = {}}));
    EXPECT_TRUE(cluster_->controls().wanted.empty());
  }
  cluster_->check();
}

TEST_F(NodesOfSlurm, GetAControlJobButNoReplicaWhileTheyAreRetested) {
  EXPECT_FALSE(cluster_.tell(NodeFenced{"n7", FenceStage::to_drain, JobId{9}, ""}));
  ASSERT_TRUE(cluster_.tell(NodeFenced{"n4", FenceStage::drained, JobId{9}, "core 2"}));
  const NodeFence fence = cluster_->find_node("n4")->screening.fence;
  EXPECT_EQ(fence.stage, FenceStage::drained);
  EXPECT_EQ(fence.since, cluster_.time());
  EXPECT_EQ(fence.evidence, JobId{9});
  EXPECT_EQ(fence.reason, "core 2");
  EXPECT_TRUE(cluster_->controls().wanted.empty());

  ASSERT_TRUE(cluster_.tell(NodeFenced{"n4", FenceStage::testing, JobId{9}, "core 2"}));
  EXPECT_EQ(cluster_->controls().wanted.size(), 1U);
  const JobId job = cluster_.ask(job_);
  EXPECT_EQ(submission(job, 1).exclude, Names{"n[4,7]"});
  ASSERT_TRUE(cluster_.tell(NodeFenced{"n4", FenceStage::none, JobId{9}, ""}));
  EXPECT_EQ(submission(job, 1).exclude, Names{"n7"});
  cluster_->check();
}

TEST_F(NodesOfSlurm, KeepTheirFormerKeysAndTheirFenceAcrossARestore) {
  const auto new_key = [] {
    return base::NoteSigner("test.example/slurm/node/n1", base::NoteAlgorithm::ed25519,
                            base::SigningKey::generate())
        .key()
        .to_text();
  };
  const std::string first = new_key();
  const std::string second = new_key();
  EXPECT_FALSE(cluster_.tell(NodeEnrolled{"n7", first}));
  ASSERT_TRUE(cluster_.tell(NodeEnrolled{"n1", first}));
  EXPECT_TRUE(cluster_->former_keys().empty());
  ASSERT_TRUE(cluster_.tell(NodeEnrolled{"n1", second}));
  ASSERT_TRUE(cluster_.tell(NodeFenced{"n1", FenceStage::to_drain, JobId{9}, "core 2"}));
  ASSERT_TRUE(cluster_.tell(Compacted{}));
  const auto history = HistoryFile::start_again("never written", true);
  const auto restored = Cluster::restore(cluster_->save(), nullptr, history.get()).value();
  EXPECT_EQ(restored->find_node("n1")->enrolled_key, second);
  EXPECT_EQ(restored->find_node("n1")->screening.fence.stage, FenceStage::to_drain);
  ASSERT_EQ(restored->former_keys().count("n1"), 1U);
  EXPECT_EQ(restored->former_keys().find("n1")->second.to_text(), first);
}

}  // namespace
}  // namespace nexa::daemon::slurm_nodes_test
