#include <gtest/gtest.h>

#include <random>

#include "daemon/api/job_waiting.hpp"
#include "daemon/state/effective_node.hpp"
#include "daemon/state/setup_change.hpp"
#include "protocol/control_job.hpp"
#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::node_changes_test {
namespace {

std::string tier_line(const std::string& name, const std::string& rule = "physical_cores: 1") {
  return "  - {name: " + name + ", doc: d, any_of: [{name: r, all_of: {" + rule + "}}]}\n";
}

const std::string own_tiers =
    "tiers:\n" + tier_line("low") + tier_line("high", "memory: 6 GiB") + tier_line("judge");
const std::string settings = R"(name: test.example/main
validation: {policy: fixed, trusted_tier: judge, vest_results: 0}
credits: {rates: {low: 3600, high: 7200, judge: 7200}, fee: 0, dispute_window: 1h}
welcome: 100000000
nodes:
  - {name: j, tier: judge, owner: centre, memory: 8 GiB}
)";

class NodeChanges : public ::testing::Test {
 protected:
  void edit(const std::string& from, const std::string& to) {
    file_.replace(file_.find(from), from.size(), to);
  }
  /// As nexad does it. Returns the error.
  std::string reload() {
    base::Diagnostics diagnostics;
    const auto next =
        formats::decode_cluster({file_, policy_}, "", tier::default_catalog(), diagnostics);
    auto done = next ? check_open_jobs(*cluster_, *next) : next.error();
    if (done) done = cluster_.tell(SetupChanged{{file_, policy_}});
    return done ? "" : done.error().message;
  }
  core::JobId ask(const std::string& tier) {
    core::JobDescription job = small_job();
    job.tier = tier;
    return cluster_.ask(job);
  }
  const NodeRecord& node(const char* name) { return *cluster_->find_node(name); }
  std::int64_t credits_in(const std::string& name) {
    const auto account = cluster_->ledger().names().find(name);
    return account ? static_cast<std::int64_t>(
                         cluster_->ledger().account(*account).balance().magnitude / 1'000'000)
                   : 0;
  }
  std::int64_t seconds_on(const char* name, core::JobId job) {
    const auto replica =
        std::ranges::find(cluster_[job].replicas, node(name).id, &ReplicaRecord::node);
    return (*replica->left - replica->started) / core::seconds(1);
  }
  /// Also its replicas that the verdict has not waited for.
  void finish(core::JobId job) {
    cluster_.answer_all(job, "x");
    for (const ReplicaRecord& one : std::vector(cluster_[job].replicas)) {
      if (one.phase != ReplicaPhase::on_node || !one.stopped) continue;
      ASSERT_TRUE(cluster_.tell(ReplicaLost{
          job, one.replica, coordinator::ReplicaEnding::aborted, "stopped", "stopped", 0, {}}));
    }
  }
  void let_rewards_vest() {
    ASSERT_TRUE(cluster_.tell_at(cluster_.time() + core::seconds(10'000'000), Woke{}));
  }
  void screen(const char* name, const core::NodeReading& reading) {
    static core::JobDescription sweep = protocol::sweep_control({}, {});
    sweep.name = protocol::screening_name;
    ASSERT_TRUE(cluster_.tell(ScreeningAsked{name, "test"}));
    const core::JobId job = cluster_->next_job();
    ASSERT_TRUE(cluster_.tell(ControlAsked{.job = job,
                                           .node = name,
                                           .user = "root",
                                           .description = sweep,
                                           .answer = base::sha256("ok")}));
    ASSERT_TRUE(cluster_.tell(ReplicaCommitted{job, core::ReplicaId{1}, {}, {}, reading}));
    ASSERT_TRUE(cluster_.reveal(job, 1, "ok"));
  }
  void screen_three_times(std::int64_t round_of_a, const char* processor_of_a = "") {
    for (int i = 0; i < 3; ++i) {
      for (const char* const name : {"b", "c"}) screen(name, {core::Duration{1000}});
      screen("a", {.round = core::Duration{round_of_a}, .processor = processor_of_a});
    }
  }
  void TearDown() override {
    cluster_->check();
    ASSERT_TRUE(cluster_.tell(Compacted{}));
    EXPECT_TRUE(Cluster::restore(cluster_->save(), nullptr, nullptr).value()->save() ==
                cluster_->save());
  }

  std::string policy_;
  std::string file_ = own_tiers + settings + R"(
  - {name: a, tier: high, owner: ann, memory: 8 GiB, stake: 10}
  - {name: b, tier: high, owner: bo, memory: 8 GiB, stake: 10}
  - {name: c, tier: low, owner: cy, memory: 8 GiB, stake: 10}
)";
  TestCluster cluster_{file_};
};

TEST_F(NodeChanges, ASellerKeepsTheStakeAndThePayOfAReplicaThatWasRunning) {
  edit("fee: 0", "fee: 0, pays_for: time");
  ASSERT_EQ(reload(), "");
  const core::JobId before = ask("high");
  edit("tier: high, owner: ann, memory: 8", "tier: low, owner: zoe, memory: 4");
  edit("tier: low, owner: cy", "tier: judge, owner: cy");
  ASSERT_EQ(reload(), "");
  EXPECT_EQ(node("a").node.owner, "ann");
  cluster_.answer_all(before, "x");
  EXPECT_EQ(node("a").spec.capacity.memory_kib, 4U << 20U);
  const core::JobId after = ask("low");
  cluster_.answer_all(after, "x");
  let_rewards_vest();
  EXPECT_EQ(credits_in("org:ann"), 10 + 2 * seconds_on("a", before));
  EXPECT_EQ(credits_in("node:1"), seconds_on("a", after));
  EXPECT_EQ(credits_in("stake:1"), 10);
  EXPECT_EQ(node("a").as_of(cluster_[before].submitted).owner, "ann");
  EXPECT_EQ(node("a").as_of(cluster_[after].submitted).owner, "zoe");
}

TEST_F(NodeChanges, OpenJobsKeepTheirPricesAndFindTheNodesOfInsertedAndRenamedTiers) {
  edit("fee: 0", "fee: 0, pays_for: time");
  ASSERT_EQ(reload(), "");
  const core::JobId running = ask("high");
  const core::JobId waiting = ask("high");
  edit("tiers:\n", "tiers:\n" + tier_line("tiny"));
  edit("name: high", "name: big, formerly: [high]");
  edit("  - {name: judge", tier_line("huge") + "  - {name: referee, formerly: [judge]");
  edit("low: 3600", "tiny: 1, huge: 9, low: 3600");
  edit("tier: low", "tier: huge");
  ASSERT_EQ(reload(), "");
  EXPECT_EQ(node("a").node.tier, "big");
  ASSERT_EQ(cluster_[waiting].replicas.size(), 1U);
  cluster_.answer_all(running, "x");
  cluster_.answer_all(waiting, "x");
  let_rewards_vest();
  EXPECT_EQ(credits_in("node:3"), 2 * seconds_on("c", waiting));
}

TEST_F(NodeChanges, AReloadNeitherStrandsAJobNorShiftsARate) {
  edit("rates: {low: 3600, high: 7200, judge: 7200}, ", "");
  ASSERT_EQ(reload(), "");
  ask("high");
  ask("high");
  const std::string valid = file_;
  edit("tier: high", "tier: low");
  EXPECT_TRUE(reload().starts_with("these open jobs could no longer run: 2 ("));
  file_ = valid;
  edit("tiers:\n", "tiers:\n" + tier_line("tiny"));
  EXPECT_TRUE(reload().starts_with("at its new position, the tier 'low' would cost 4"));
}

TEST_F(NodeChanges, RatesByPositionInAPolicyFileAreNotShiftedEither) {
  file_ += "policy: tuned.yaml\n";
  policy_ = "credits: {price: 'flat_per_tier:rates=1000000/2000000/3000000', rates: {}}";
  ASSERT_EQ(reload(), "");
  edit("tiers:\n", "tiers:\n" + tier_line("tiny"));
  EXPECT_TRUE(reload().starts_with("at its new position, the tier 'low' would cost 2"));
}

TEST_F(NodeChanges, AReloadWhoseFilterWouldFailAWaitingJobIsRefused) {
  ask("high");
  const core::JobId waiting = ask("high");
  const std::string valid = file_;
  for (const char* const formula : {"node_memory >= 512", "trust >= 2", "node_cores / 0 * 0"}) {
    file_ = valid + "policy: 'easy+formula_filter:value=(" + formula + ")'\n";
    EXPECT_EQ(reload(),
              "these open jobs could no longer run: 2 (job 2: the policy's filter would leave it "
              "too few nodes)");
  }
  file_ = valid + "policy: 'easy+formula_filter:value=(node_cores >= 1)'\n";
  EXPECT_EQ(reload(), "");
  EXPECT_FALSE(cluster_[waiting].decided);
}

TEST_F(NodeChanges, AReloadRespectsTheProviderAndTheCapOfAWaitingJob) {
  ask("high");
  core::JobDescription job = small_job();
  job.tier = "high";
  job.provider = "a";
  job.money.max_rate = core::Credits::whole(7200);
  cluster_.ask(job);
  const std::string valid = file_;
  edit("owner: bo", "owner: bo, price: 8000");
  EXPECT_TRUE(reload().ends_with("its cap on prices would be too low)"));
  file_ = valid;
  edit("tier: low", "tier: high");
  edit("tier: high", "tier: low");
  EXPECT_TRUE(reload().ends_with("its provider would not suit it)"));
}

TEST_F(NodeChanges, NoJobIsAdmittedForMemoryThatIsAboutToGo) {
  ask("high");
  edit("ann, memory: 8", "ann, memory: 4");
  ASSERT_EQ(reload(), "");
  core::JobDescription job = small_job();
  job.tier = "high";
  job.resources.memory_kib = 5U << 20U;
  EXPECT_FALSE(
      cluster_.tell(JobAsked{.job = cluster_->next_job(), .user = "u", .description = job}));
}

TEST_F(NodeChanges, ASuspectStaysOne) {
  const core::JobId job = ask("low");
  const core::NodeId liar = cluster_[job].replicas.front().node;
  ASSERT_TRUE(cluster_.commit(job, 1));
  ASSERT_TRUE(cluster_.reveal(job, 1, "wrong"));
  cluster_.answer_all(job, "right");
  edit("owner: " + cluster_->nodes()[liar.value].node.owner, "owner: zoe, cores: 2");
  ASSERT_EQ(reload(), "");
  EXPECT_EQ(cluster_->nodes()[liar.value].node.owner, "zoe");
  EXPECT_TRUE(cluster_->coordinator().validator().standing(liar)->attribution.suspect);
}

TEST_F(NodeChanges, ASellerPaysForAFaultThatIsFoundLaterAndGetsThePardon) {
  const core::JobId job = ask("low");
  const NodeRecord& liar = cluster_->nodes()[cluster_[job].replicas.front().node.value];
  const std::string seller = liar.node.owner;
  ASSERT_TRUE(cluster_.commit(job, 1));
  ASSERT_TRUE(cluster_.reveal(job, 1, "wrong"));
  edit("owner: " + seller + ", memory: 8 GiB, stake: 10", "owner: zoe, memory: 8 GiB, stake: 50");
  ASSERT_EQ(reload(), "");
  cluster_.answer_all(job, "right");
  const core::JobId control = cluster_->next_job();
  ASSERT_TRUE(cluster_.tell(ControlAsked{.job = control,
                                         .node = liar.node.name,
                                         .user = "root",
                                         .description = protocol::builtin_control({}),
                                         .answer = base::sha256("ok")}));
  cluster_.answer_all(control, "wrong");
  let_rewards_vest();
  EXPECT_EQ(credits_in("stake:" + std::to_string(liar.id.value)), 50);
  EXPECT_EQ(credits_in("slash:pool"), 10);
  EXPECT_EQ(credits_in("org:" + seller), 0);
  ASSERT_TRUE(cluster_.tell(PardonGranted{liar.node.name, "repaired", "root"}));
  EXPECT_EQ(liar.screening.pardon->refund, core::Credits::whole(10));
  let_rewards_vest();
  EXPECT_EQ(credits_in("org:" + seller), 10);
}

TEST_F(NodeChanges, ASlowNodeIsDemotedOrOnlyReportedAndReturns) {
  screen_three_times(1250);
  EXPECT_EQ(node("a").node.tier, "high") << "one of the last two nodes of its tier";
  edit("tier: low", "tier: high");
  ASSERT_EQ(reload(), "");
  screen_three_times(1250, "an older model");
  EXPECT_EQ(node("a").node.tier, "high");
  screen_three_times(1250);
  EXPECT_EQ(node("a").node.tier, "low");
  EXPECT_EQ(credits_in("stake:1"), 10);
  file_ += "screening: {demote: false}\n";
  ASSERT_EQ(reload(), "");
  EXPECT_EQ(node("a").node.tier, "high");
  EXPECT_EQ(shortfall_text(*cluster_, node("a")),
            "its last screenings ran at 80 % of the rate of like nodes");
  edit("demote: false", "demote: true");
  ASSERT_EQ(reload(), "");
  EXPECT_EQ(node("a").node.tier, "low");
  screen_three_times(1000);
  EXPECT_EQ(node("a").node.tier, "high");
}

TEST_F(NodeChanges, ASlowGpuDemotesItsNodeAndOneThatCouldNotRunHasNoRate) {
  edit("tier: low", "tier: high");
  for (const std::string owner : {"owner: ann", "owner: bo", "owner: cy"})
    edit(owner, owner + ", gpus: {type: t4, count: 1}");
  ASSERT_EQ(reload(), "");
  const auto measure = [&](std::int64_t round_of_a, core::TestOutcome outcome) {
    for (std::size_t i = 0; i < 9; ++i) {
      const bool is_a = i % 3 == 2;
      const core::TestResult gpu{.name = "gpu",
                                 .outcome = is_a ? outcome : core::TestOutcome::passed,
                                 .round = core::Duration{is_a ? round_of_a : 1000}};
      screen(std::array{"b", "c", "a"}.at(i % 3),
             {.round = core::Duration{1000}, .gpus = 1, .tests = {gpu}});
    }
    return shortfall_text(*cluster_, node("a"));
  };
  EXPECT_EQ(measure(2000, core::TestOutcome::not_run), "");
  EXPECT_EQ(measure(2000, core::TestOutcome::passed),
            "its slowest GPU ran at 50 % of the rate of those in like nodes");
  EXPECT_EQ(node("a").node.tier, "low");
  EXPECT_EQ(measure(1000, core::TestOutcome::passed), "");
  EXPECT_EQ(node("a").node.tier, "high");
}

TEST_F(NodeChanges, LostHardwareTakesWhatDependsOnIt) {
  edit("owner: ann", "owner: ann, gpus: {type: t4, count: 1}, capabilities: [gpu, mpi]");
  ASSERT_EQ(reload(), "");
  screen("a", {.memory_kib = 8U << 20U, .gpus = 1});
  screen("a", {.memory_kib = 8U << 20U, .gpus = 0});
  EXPECT_EQ(node("a").node.capabilities, std::vector<std::string>{"mpi"});
  EXPECT_EQ(node("a").spec.capacity.gpus, 0U);
  screen("a", {.memory_kib = 4U << 20U, .gpus = 1});
  EXPECT_EQ(node("a").node.tier, "low");
  screen("a", {.memory_kib = 8U << 20U, .gpus = 1});
  EXPECT_EQ(node("a").node, cluster_->setup().nodes[1]);
}

TEST_F(NodeChanges, JobsWaitForDemotedNodesButNotForEver) {
  const auto measure = [&](std::uint64_t gib) {
    for (const char* const name : {"a", "b"}) screen(name, {.memory_kib = gib << 20U});
  };
  measure(8);
  measure(4);
  const core::JobId job = ask("high");
  const core::JobId cancelled = ask("high");
  ASSERT_TRUE(cluster_.tell(JobWithdrawn{cancelled, "alice"}));
  EXPECT_EQ(wait_of(*cluster_, cluster_[job]).value().reason,
            "no suitable node is available: a, b demoted, see 'nexa node list'");
  const core::JobId small = ask("low");
  finish(small);
  EXPECT_EQ(cluster_[small].phase(), JobPhase::accepted);
  EXPECT_TRUE(cluster_[job].replicas.empty());
  measure(8);
  finish(job);
  EXPECT_EQ(cluster_[job].phase(), JobPhase::accepted);
  measure(4);
  const core::JobId hopeless = ask("high");
  let_rewards_vest();
  EXPECT_EQ(cluster_[hopeless].phase(), JobPhase::failed);
}

TEST_F(NodeChanges, AResultWaitsForADemotedPartnerAndIsPaidInFull) {
  edit("judge: 7200}, fee: 0", "judge: 1}, fee: 0");
  ASSERT_EQ(reload(), "");
  const core::JobId usual = ask("high");
  finish(usual);
  for (const std::uint64_t gib : {8U, 4U}) {
    for (const char* const name : {"a", "b"}) screen(name, {.memory_kib = gib << 20U});
  }
  const core::JobId job = ask("high");
  EXPECT_EQ(cluster_[job].plan.quote.replica, cluster_[usual].plan.quote.replica);
  for (const char* const name : {"a", "b"}) {
    EXPECT_FALSE(cluster_[job].decided);
    screen(name, {.memory_kib = 8U << 20U});
    finish(job);
  }
  EXPECT_EQ(cluster_[job].phase(), JobPhase::accepted);
}

TEST_F(NodeChanges, ARunningReplicaKeepsItsOwnPriceAndItsVote) {
  edit("fee: 0", "fee: 0, pays_for: time");
  edit("owner: ann", "owner: ann, price: 7200");
  ASSERT_EQ(reload(), "");
  const core::JobId job = ask("high");
  edit("high: 7200", "high: 14400");
  edit("owner: bo", "owner: ann");
  ASSERT_EQ(reload(), "");
  finish(job);
  EXPECT_EQ(cluster_[job].decided.value().rule, validator::Rule::quorum);
  let_rewards_vest();
  EXPECT_EQ(credits_in("node:1"), 2 * seconds_on("a", job));
}

TEST_F(NodeChanges, AJobWaitsForMemoryThatIsAboutToCome) {
  const core::JobId running = ask("high");
  edit("ann, memory: 8", "ann, memory: 16");
  edit("bo, memory: 8", "bo, memory: 16");
  ASSERT_EQ(reload(), "");
  core::JobDescription large = small_job();
  large.resources.memory_kib = 10U << 20U;
  const core::JobId job = cluster_.ask(large);
  finish(running);
  finish(job);
  EXPECT_EQ(cluster_[job].phase(), JobPhase::accepted);
}

TEST_F(NodeChanges, AReloadKeepsTheTierOfARunningJob) {
  ask("high");
  while (file_.find("high") != std::string::npos) edit("high", "big");
  EXPECT_TRUE(reload().ends_with("(job 1: unknown tier 'high')"));
}

TEST_F(NodeChanges, NobodyPaysForAnOutageOfNexad) {
  const core::JobId job = ask("high");
  Restarted restart;
  restart.epoch = 1;
  ASSERT_TRUE(cluster_.tell_at(cluster_.time() + core::seconds(50), restart));
  for (const std::uint32_t replica : {1U, 2U}) {
    ASSERT_TRUE(
        cluster_.tell(ReplicaCommitted{job, core::ReplicaId{replica}, {}, {core::seconds(4)}}));
  }
  for (const std::uint32_t replica : {1U, 2U}) ASSERT_TRUE(cluster_.reveal(job, replica, "x"));
  let_rewards_vest();
  EXPECT_EQ(credits_in("node:1"), 2 * 4);
}

TEST_F(NodeChanges, APurgeTakesEffectWhenTheStoppedReplicasHaveEnded) {
  const core::JobId job = ask("high");
  ASSERT_TRUE(cluster_.tell(JobWithdrawn{job, "alice"}));
  ASSERT_TRUE(cluster_.tell(JobPurged{.job = job, .by = "alice"}));
  finish(job);
  EXPECT_EQ(std::ranges::count(cluster_->purges(), job), 1);
}

TEST_F(NodeChanges, NoJobFailsOrStaysOpenWhateverChanges) {
  std::mt19937 draw(1);
  const auto any = [&](std::vector<std::string> values) { return values[draw() % values.size()]; };
  std::vector<core::JobId> jobs;
  for (int round = 0; round < 200; ++round) {
    file_ =
        own_tiers + settings + "  - {name: 'k[1-2]', tier: high, owner: 'k[1-2]', memory: 8 GiB}\n";
    for (const std::string name : {"a", "b", "c"}) {
      file_ += "  - {name: " + name + ", tier: " + any({"low", "high", "judge"});
      file_ += ", owner: " + any({"x", "y", "z"});
      file_ += ", stake: 10, memory: 8 GiB, cores: " + any({"1", "2", "3"});
      file_ += ", capabilities: [" + any({"", "gpu, ", "mpi, ", "gpu, mpi, "});
      file_ += any({"avx512", "big_memory", "datacenter_gpu"}) + "]}\n";
    }
    ASSERT_EQ(reload(), "");
    jobs.push_back(ask(any({"low", "high"})));
    for (std::size_t i = 0; i + 4 < jobs.size(); ++i) finish(jobs[i]);
    cluster_->check();
  }
  for (int pass = 0; pass < 9; ++pass) {
    for (const core::JobId job : jobs) finish(job);
  }
  for (const core::JobId job : jobs) {
    const auto why = cluster_->coordinator().explain(job, cluster_.time());
    EXPECT_EQ(cluster_[job].phase(), JobPhase::accepted)
        << (why ? to_text(*why, cluster_.time()) : "");
  }
}

}  // namespace
}  // namespace nexa::daemon::node_changes_test
