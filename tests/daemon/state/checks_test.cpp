#include <gtest/gtest.h>

#include <array>
#include <string>

#include "daemon/log/fact_json.hpp"
#include "daemon/store/history_file.hpp"
#include "daemon/verify/node_assessment.hpp"
#include "tests/base/scratch.hpp"
#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::checks_test {
namespace {

using validator::checks::Finding;
using validator::checks::Obstacle;
using validator::checks::Outcome;

const std::string default_rules = R"(
name: test.example/main
nodes:
  - {name: "n[1-6]", tier: cpu, owner: "lab-[1-6]", cores: 4, memory: 2 GiB, stake: 10}
checks: {share: 0.1, max_cores: 2}
)";

protocol::ObservedJob job_number(std::uint32_t number) {
  protocol::ObservedJob job;
  job.token = std::to_string(number);
  job.token.resize(32, 'a');
  job.slurm_job = number;
  job.user = "alice";
  job.family = 7;
  job.share_ppm = validator::checks::whole_ppm;
  job.nodes = {"n1"};
  job.wishes.request = "cpus=4";
  return job;
}

const CheckRecord& observe(TestCluster& cluster, const protocol::ObservedJob& job) {
  EXPECT_TRUE(cluster.tell(CheckObserved{job}));
  return *cluster->checks().find(job.token);
}

void report(TestCluster& cluster, const CheckRecord& check, const std::string& node,
            const Finding& finding) {
  const core::ReplicaAttempt key = check.key();
  ASSERT_TRUE(cluster.tell(CheckReplicaPlaced{key, {node}}));
  ASSERT_TRUE(
      cluster.tell(CheckReplicaEnded{key, {.finding = finding, .reason = "r", .result = {}}}));
}

TEST(Checks, AWrongJobMakesItsNodeASuspectAndSurvivesReplayAndSnapshot) {
  TestCluster cluster(default_rules);
  const protocol::ObservedJob observed = job_number(12);
  const CheckRecord& check = observe(cluster, observed);
  EXPECT_FALSE(cluster.tell(CheckObserved{observed}));
  report(cluster, check, "n2", {.has_run = true});
  report(cluster, check, "n3", {.has_run = true, .matches_first = true});
  EXPECT_TRUE(check.wanted->is_on_own_nodes);
  report(cluster, check, "n1", {.has_run = true, .matches_job = true});
  EXPECT_EQ(check.outcome, Outcome::wrong);
  EXPECT_EQ(check.reason, "replicas on n2 and n3 agree against the job on n1 in r");
  EXPECT_EQ(check.wanted->number, protocol::notice_replica);
  for (const NodeRecord& node : cluster->nodes()) {
    EXPECT_EQ(assessment_of(*cluster, node, "").status, node.node.name == "n1" ? "suspect" : "ok");
    EXPECT_FALSE(node.quarantine);
  }
  EXPECT_FALSE(cluster->controls().wanted.empty());

  ASSERT_TRUE(cluster.tell(Compacted{}));
  auto replayed = Cluster::found(std::get<Founded>(cluster.log().front().fact),
                                 cluster.log().front().time, nullptr)
                      .value();
  for (std::size_t i = 1; i < cluster.log().size(); ++i) {
    const RecordedFact read = parse_fact_line(to_line(cluster.log()[i]), "log", 1).value();
    static_cast<void>(replayed->apply(read.fact, read.time).has_value());
  }
  EXPECT_EQ(replayed->save(), cluster->save());
  const auto restored = Cluster::restore(cluster->save(), nullptr, nullptr).value();
  EXPECT_EQ(restored->checks().find(check.key())->reason, check.reason);
}

TEST(Checks, TheUserOfASampledJobThatDiffersIsToldOnlyIfItsNodeIsDrained) {
  for (const bool is_drained : {false, true}) {
    TestCluster cluster(default_rules);
    protocol::ObservedJob job = job_number(12);
    job.share_ppm = 0;
    job.wishes.request = "cpus=1";
    const CheckRecord& check = observe(cluster, job);
    report(cluster, check, "n2", {.has_run = true});
    report(cluster, check, "n3", {.has_run = true, .matches_first = true});
    ASSERT_TRUE(check.seeks_cause());
    const FenceStage stage = is_drained ? FenceStage::drained : FenceStage::noted;
    ASSERT_TRUE(cluster.tell(NodeFenced{"n1", stage, core::JobId{3}, "core 2"}));
    CheckReplicaEnded end{check.key(), {}};
    end.report.finding.obstacle = Obstacle::no_node;
    ASSERT_TRUE(cluster.tell(end));
    EXPECT_EQ(check.outcome, Outcome::differs);
    EXPECT_EQ(check.reason.ends_with("; nexad has drained n1, so run the job again"), is_drained);
    EXPECT_EQ(check.wanted && check.wanted->number == protocol::notice_replica, is_drained);
  }
}

TEST(Checks, AFileConfirmsOnlyOneJobAlsoAfterARestart) {
  TestCluster cluster(default_rules);
  const auto end_of = [&](std::uint32_t job, char file) {
    const core::ReplicaAttempt key = observe(cluster, job_number(job)).key();
    EXPECT_TRUE(cluster.tell(CheckReplicaPlaced{key, {"n2"}}));
    CheckReplicaEnded end{key, {}};
    end.report.finding = {.has_run = true, .matches_job = true};
    end.report.claims = {std::string(protocol::claim_digits, file)};
    return end;
  };
  const std::array ends{end_of(1, 'a'), end_of(2, 'b'), end_of(3, 'a')};
  ASSERT_TRUE(cluster.tell(ends[0]) && cluster.tell(ends[1]) && cluster.tell(Compacted{}));
  const auto restored = Cluster::restore(cluster->save(), nullptr, nullptr).value();
  ASSERT_TRUE(cluster.tell(ends[2]));
  const RecordedFact last = parse_fact_line(to_line(cluster.log().back()), "log", 1).value();
  ASSERT_TRUE(restored->apply(last.fact, last.time));
  EXPECT_EQ(restored->checks().total().outcomes.at(Outcome::confirmed), 2U);
  EXPECT_EQ(restored->checks().find(ends[2].key.job)->obstacle, Obstacle::other_writers);
}

TEST(Checks, OneUserCannotGetANodePenalized) {
  TestCluster cluster(default_rules);
  report(cluster, observe(cluster, job_number(1)), "n2", {.has_run = true, .matches_job = true});
  for (std::uint32_t number = 2; number < 200; ++number) {
    const protocol::ObservedJob job = job_number(number);
    const CheckRecord& check = observe(cluster, job);
    report(cluster, check, "n2", {.has_run = true});
    report(cluster, check, "n3", {.has_run = true, .matches_first = true});
    ASSERT_EQ(check.outcome, Outcome::wrong);
  }
  EXPECT_FALSE(cluster->find_node("n1")->quarantine);
}

TEST(Checks, ANodeThatIsWrongForSeveralUsersIsDrainedAndNoOther) {
  TestCluster cluster(default_rules);
  const auto name = [](std::uint32_t index) { return 'n' + std::to_string(index % 6 + 1); };
  for (std::uint32_t number = 1; number <= 300 && !cluster->find_node("n1")->quarantine; ++number) {
    protocol::ObservedJob job = job_number(number);
    job.uid = number / 6 % 5;
    job.user = "user" + std::to_string(job.uid);
    job.family = job.uid + 1;
    job.nodes = {name(number)};
    const CheckRecord& check = observe(cluster, job);
    if (job.nodes.front() != "n1") {
      report(cluster, check, name(number % 6 % 5 + 1), {.has_run = true, .matches_job = true});
      continue;
    }
    report(cluster, check, name(number / 6 % 4 + 1), {.has_run = true});
    report(cluster, check, "n6", {.has_run = true, .matches_first = true});
    if (check.outcome == Outcome::pending)
      report(cluster, check, "n1", {.has_run = true, .matches_job = true});
  }
  for (const NodeRecord& node : cluster->nodes())
    EXPECT_EQ(static_cast<bool>(node.quarantine), node.node.name == "n1") << node.node.name;
}

TEST(Checks, EveryCheckEndsThoughNoNodeIsEverFree) {
  TestCluster cluster(default_rules);
  protocol::ObservedJob large = job_number(1);
  large.share_ppm = 0;
  EXPECT_EQ(observe(cluster, large).obstacle, Obstacle::excluded);
  for (std::uint32_t task = 2; task < 9; ++task) {
    protocol::ObservedJob job = job_number(task);
    job.array_job = 2;
    job.share_ppm = 250'000;
    observe(cluster, job);
  }
  const core::Time end = cluster.time() + core::seconds(std::int64_t{7} * 86'400);
  while (cluster.time() < end) ASSERT_TRUE(cluster.tell_at(cluster->next_wakeup().value(), Woke{}));
  for (const auto& [id, check] : cluster->checks().records()) EXPECT_FALSE(check.is_open());
  EXPECT_EQ(cluster->checks().total().obstacles.at(Obstacle::expired), 2U);
}

TEST(Checks, OldChecksMoveToTheHistory) {
  const base::testing::Scratch scratch;
  const auto history = HistoryFile::open(scratch.file("history.db"), false, 0).value();
  const auto cluster =
      Cluster::found({.setup = {.file = default_rules}, .secret = {}}, {}, nullptr, history.get())
          .value();
  for (std::uint32_t number = 1; number <= 1100; ++number) {
    protocol::ObservedJob job = job_number(number);
    job.obstacle = number == 2 ? Obstacle::none : Obstacle::interrupted;
    ASSERT_TRUE(cluster->apply(CheckObserved{job}, {}));
  }
  ASSERT_TRUE(cluster->apply(Compacted{}, {}));
  ASSERT_TRUE(history->keys().begin_commit(1, 0).value()->write());
  history->keys().end_commit(true);
  EXPECT_EQ(cluster->checks().records().size(), 1001U);
  EXPECT_EQ(history->checks_of(1).at(0).obstacle, Obstacle::interrupted);
  EXPECT_TRUE(history->checks_of(2).empty());

  const core::JobId oldest = history->oldest_checks(1).at(0).id;
  ASSERT_TRUE(cluster->apply(RecordsExpired{{}, {oldest}}, {}));
  EXPECT_TRUE(history->checks_of(1).empty());
  EXPECT_EQ(history->oldest_checks(1).at(0).job.slurm_job, 3U);
}

}  // namespace
}  // namespace nexa::daemon::checks_test
