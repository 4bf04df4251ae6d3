// Ordinary Slurm jobs are charged to their accounts, and the owners of their nodes are paid.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "daemon/backend/slurm_accounting.hpp"
#include "daemon/log/fact_json.hpp"
#include "daemon/store/history_file.hpp"
#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::cluster_billing_test {
namespace {

using core::Credits;

const std::string without_billing = R"(name: test.example/slurm
nodes:
  - {name: "a[1-2]", tier: cpu, owner: ada, cores: 8, memory: 16 GiB}
  - {name: b1, tier: cpu, owner: bob, cores: 8, memory: 16 GiB}
  - {name: g1, tier: hpc, owner: centre, cores: 8, memory: 16 GiB}
validation: {policy: fixed, target_nresults: 2, min_quorum: 2}
credits: {price: "flat_per_tier:rates=3600000,fixed=10000"}
welcome: 100
slurm:
  listen: 127.0.0.1:7310
  enrol: true
)";
const std::string with_billing =
    without_billing +
    "  billing: {rates: [{tier: cpu, cpu: 1}, {tier: hpc, cpu: 2, gpu: 10, memory: 0.25}]}\n";

constexpr std::int64_t billing_start_s = 1'700'000'000;

/// An hour of alice on the account `physics`.
SlurmUsage hour_on(std::string nodes, std::uint32_t cpus, std::uint32_t id = 7) {
  return {.id = id,
          .start_s = billing_start_s,
          .end_s = billing_start_s + 3600,
          .seconds = 3600,
          .account = "physics",
          .user = "alice",
          .nodes = std::move(nodes),
          .cpus = cpus};
}

SlurmJobsBilled billed(std::vector<SlurmUsage> jobs, std::int64_t hours = 2) {
  return {std::move(jobs), core::at_seconds(billing_start_s + hours * 3600)};
}

std::int64_t micro_of(const Cluster& cluster, const std::string& account) {
  const auto id = cluster.ledger().names().find(account);
  return id ? static_cast<std::int64_t>(cluster.ledger().account(*id).available().magnitude) : 0;
}

class Billing : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(cluster_.tell(billed({}, 0))); }
  void TearDown() override {
    cluster_->check();
    EXPECT_EQ(micro_of(*cluster_, "escrow:slurm"), 0);
  }

  void bill(SlurmUsage job) {
    const auto done = cluster_.tell(billed({std::move(job)}));
    ASSERT_TRUE(done) << done.error().message;
  }
  double has(const std::string& account) {
    return static_cast<double>(micro_of(*cluster_, account)) / 1e6;
  }
  Credits debt() { return cluster_->billing().accounts.at("org:physics").debt; }

  TestCluster cluster_{with_billing};
};

TEST_F(Billing, ChargesCpusGpusAndMemoryAtTheRatesOfTheTier) {
  SlurmUsage job = hour_on("g1", 4);
  job.gpus = 2;
  job.memory_mib = 8192;
  job.seconds = 1800;
  bill(job);
  EXPECT_EQ(has("org:centre"), 15) << "half an hour of 4 * 2 + 2 * 10 + 8 * 0.25";
  EXPECT_EQ(has("org:physics"), 85);
  job.id = 8;
  job.nodes = "b1";
  job.seconds = 1;
  bill(job);
  EXPECT_EQ(micro_of(*cluster_, "org:bob"), 1111) << "a second of 4 CPUs; the rest is free here";
  EXPECT_EQ(micro_of(*cluster_, "org:physics"), 85'000'000 - 1111);
}

TEST_F(Billing, SplitsAJobOnSeveralNodesBetweenTheirOwners) {
  bill(hour_on("a[1-2],b1,g1,unlisted", 20));
  EXPECT_EQ(has("org:ada"), 8);
  EXPECT_EQ(has("org:bob"), 4);
  EXPECT_EQ(has("org:centre"), 8);
  EXPECT_EQ(has("org:physics"), 80);
}

TEST_F(Billing, ChargesTheUserOfAJobWithoutAnAccount) {
  SlurmUsage job = hour_on("b1", 2);
  job.account.clear();
  bill(job);
  EXPECT_EQ(has("user:alice"), 98);
  job.id = 8;
  job.account = "r&d";
  bill(job);
  EXPECT_EQ(has("org:r+26d"), 98);
}

TEST_F(Billing, BooksEachRunOnceAlsoAfterARestore) {
  SlurmUsage job = hour_on("b1", 2);
  ASSERT_TRUE(cluster_.tell(billed({job, job})));
  bill(job);
  EXPECT_EQ(has("org:physics"), 98);

  ASSERT_TRUE(cluster_.tell(Compacted{}));
  const auto history = HistoryFile::start_again("never written", true);
  const auto restored = Cluster::restore(cluster_->save(), nullptr, history.get()).value();
  ASSERT_TRUE(restored->apply(billed({job}, 3), cluster_.time() + core::seconds(1)));
  EXPECT_EQ(micro_of(*restored, "org:physics"), 98'000'000);
  ++job.start_s;  // requeued
  ASSERT_TRUE(restored->apply(billed({job}, 3), cluster_.time() + core::seconds(2)));
  EXPECT_EQ(micro_of(*restored, "org:physics"), 96'000'000);
  restored->check();
}

TEST_F(Billing, DoesNotBookARunAgainThatItHasForgotten) {
  bill(hour_on("b1", 2));
  ASSERT_TRUE(cluster_.tell(billed({}, 50)));
  EXPECT_TRUE(cluster_->billing().booked.empty());
  bill(hour_on("b1", 2));
  EXPECT_EQ(has("org:physics"), 98);
}

TEST_F(Billing, LeavesJobsFreeThatEndedWhileItWasOff) {
  SlurmUsage early = hour_on("b1", 2);
  early.end_s = billing_start_s - 1;
  bill(early);
  ASSERT_TRUE(cluster_.tell(SetupChanged{.setup = {.file = without_billing}}));
  EXPECT_FALSE(cluster_.tell(billed({hour_on("b1", 2, 8)})));
  ASSERT_TRUE(cluster_.tell(SetupChanged{.setup = {.file = with_billing}}));
  bill(hour_on("b1", 2, 8));
  EXPECT_EQ(has("org:bob"), 0);
}

TEST_F(Billing, RefundsANodeFailureAndPaysNoOwner) {
  for (const std::uint32_t cpus : {2U, 150U}) {
    SlurmUsage job = hour_on("b1", cpus, cpus);
    job.node_failed = true;
    bill(job);
    EXPECT_EQ(has("org:physics"), 100);
    EXPECT_EQ(debt(), Credits{});
    EXPECT_EQ(has("org:bob"), 0);
  }
}

TEST_F(Billing, PaysTheOwnerInFullAndRecoversTheDebtFromGrants) {
  bill(hour_on("b1", 130));
  EXPECT_EQ(has("org:bob"), 130);
  EXPECT_EQ(debt(), Credits::whole(30));
  ASSERT_TRUE(cluster_.tell(CreditGranted{"org:physics", Credits::whole(10), "root"}));
  EXPECT_EQ(debt(), Credits::whole(20));
  EXPECT_EQ(has("org:physics"), 0);
  ASSERT_TRUE(cluster_.tell(CreditGranted{"org:physics", Credits::whole(25), "root"}));
  EXPECT_EQ(debt(), Credits{});
  EXPECT_EQ(has("org:physics"), 5);
}

TEST_F(Billing, RecoversTheDebtOfAnOwnerFromItsEarnings) {
  SlurmUsage job = hour_on("b1", 130);
  job.account = "ada";
  bill(job);
  bill(hour_on("a1", 40, 8));
  EXPECT_EQ(cluster_->billing().accounts.at("org:ada").debt, Credits{});
  EXPECT_EQ(has("org:ada"), 10);
}

TEST_F(Billing, RemembersTheRestrictionOfAnAccount) {
  const AccountRestricted held{"org:physics", "hold", "12"};
  EXPECT_FALSE(cluster_.tell(held));
  bill(hour_on("b1", 130));
  ASSERT_TRUE(cluster_.tell(held));
  EXPECT_EQ(cluster_->billing().accounts.at("org:physics").restriction, "hold");
  EXPECT_EQ(cluster_->billing().accounts.at("org:physics").previous_limit, "12");
}

TEST_F(Billing, DoesNotChargeAVerifiedJobASecondTime) {
  const auto left_after_a_job = [](TestCluster& cluster) {
    const core::JobId job = cluster.ask(small_job());
    EXPECT_TRUE(cluster.tell(ReplicaPlaced{job, core::ReplicaId{1}, 0, "a1"}));
    EXPECT_TRUE(cluster.tell(ReplicaPlaced{job, core::ReplicaId{2}, 0, "b1"}));
    cluster.answer_all(job, "42");
    EXPECT_EQ(cluster[job].phase(), JobPhase::accepted);
    return micro_of(*cluster, "user:alice");
  };
  EXPECT_EQ(left_after_a_job(cluster_), 100'000'000);
  TestCluster unbilled(without_billing);
  EXPECT_LT(left_after_a_job(unbilled), 100'000'000);
}

TEST_F(Billing, IsReplayedFromTheEventLog) {
  SlurmUsage job = hour_on("a1,g1", 130);
  job.gpus = 1;
  job.memory_mib = 1000;
  bill(job);
  job.id = 8;
  job.node_failed = true;
  bill(job);
  ASSERT_TRUE(cluster_.tell(AccountRestricted{"org:physics", "hold", "12"}));
  ASSERT_TRUE(cluster_.tell(NodeFenced{"a1", FenceStage::drained, core::JobId{3}, "core 2"}));
  ASSERT_TRUE(cluster_.tell(NodeEnrolled{"b1", "a key"}));
  ASSERT_TRUE(cluster_.tell(Compacted{}));
  std::unique_ptr<Cluster> again;
  for (const RecordedFact& recorded : cluster_.log()) {
    const std::string line = to_line(recorded);
    const auto read = parse_fact_line(line.substr(0, line.size() - 1), "facts", 1);
    ASSERT_TRUE(read) << read.error().message;
    if (again) {
      ASSERT_TRUE(again->apply(read->fact, read->time)) << line;
    } else {
      again = Cluster::found(std::get<Founded>(read->fact), read->time, nullptr).value();
    }
  }
  EXPECT_TRUE(again->save() == cluster_->save());
}

TEST(SlurmUsage, IsReadFromTheLinesOfSacct) {
  const auto jobs = parse_slurm_usage(
      "41|1000|4700|3600|COMPLETED|alice|g[1-2]|"
      "billing=8,cpu=8,gres/gpu:a100=2,gres/gpu=2,mem=4096M,node=2|physics\n"
      "42|1000|1010|10|NODE_FAIL|bob|a1|cpu=1,gres/gpu:a100=1,gres/gpu:v100=2,mem=2G|\n"
      "43|1000|1005|5|CANCELLED by 1000|bob|a1|cpu=1,gres/gpumem=5|\n");
  ASSERT_EQ(jobs.size(), 3U);
  const SlurmUsage& job = jobs[0];
  EXPECT_EQ(
      (std::vector<std::int64_t>{job.id, job.start_s, job.end_s, job.seconds, job.cpus, job.gpus}),
      (std::vector<std::int64_t>{41, 1000, 4700, 3600, 8, 2}));
  EXPECT_EQ(job.memory_mib, 4096U);
  EXPECT_EQ(job.user + ' ' + job.account + ' ' + job.nodes, "alice physics g[1-2]");
  EXPECT_FALSE(job.node_failed);
  EXPECT_TRUE(jobs[1].node_failed);
  EXPECT_EQ(jobs[1].gpus, 3U);
  EXPECT_EQ(jobs[1].memory_mib, 2048U);
  EXPECT_EQ(jobs[1].account, "");
  EXPECT_FALSE(jobs[2].node_failed);
  EXPECT_EQ(jobs[2].gpus, 0U);
}

TEST(SlurmUsage, LeavesOutJobsThatHaveNotRunOrNotEnded) {
  EXPECT_TRUE(parse_slurm_usage("44|None|1005|0|CANCELLED by 0|bob|None assigned||physics\n"
                                "45|1000|1000|0|FAILED|bob|a1|cpu=1|physics\n"
                                "46|1000|Unknown|9|RUNNING|bob|a1|cpu=1|physics\n"
                                "sacct: warning: something\n\n")
                  .empty());
}

}  // namespace
}  // namespace nexa::daemon::cluster_billing_test
