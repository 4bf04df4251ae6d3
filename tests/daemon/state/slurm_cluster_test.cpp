// A cluster whose replicas wait in Slurm's queue, and begin when a node says so.
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>

#include "base/crypto/note_key.hpp"
#include "daemon/backend/slurm_replicas.hpp"
#include "daemon/backend/slurm_submission.hpp"
#include "daemon/daemon.hpp"
#include "daemon/log/fact_json.hpp"
#include "daemon/store/state_folder.hpp"
#include "protocol/key_names.hpp"
#include "tests/base/scratch.hpp"
#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::slurm_cluster_test {
namespace {

using core::JobId;
using core::ReplicaId;

const std::string cluster_name = "test.example/slurm";

std::string key_line(const std::string& node) {
  const base::NoteSigner key(protocol::node_name(cluster_name, node), base::NoteAlgorithm::ed25519,
                             base::SigningKey::generate());
  return "    - " + key.key().to_text() + '\n';
}

/// Five nodes, of which the first two have one owner, and a trusted one. `arbitrated` asks for a
/// second replica when it knows who has the first; `fixed` asks for both at once.
std::string slurm_setup(const std::string& policy = "fixed") {
  std::string text = "name: " + cluster_name + R"(
nodes:
  - {name: "n[1-2]", tier: cpu, owner: ada, memory: 2 GiB, stake: 10}
  - {name: "n[3-5]", tier: cpu, owner: "lab-[3-5]", memory: 2 GiB, stake: 10}
  - {name: n6, tier: hpc, owner: centre, memory: 2 GiB, stake: 10}
validation: {target_nresults: 2, min_quorum: 2, trusted_tier: hpc, policy: )" +
                     policy + R"(}
credits: {price: "flat_per_tier:rates=3600000,fixed=10000"}
welcome: 1000
slurm:
  listen: 127.0.0.1:7310
  keys:
)";
  for (int node = 1; node <= 6; ++node) text += key_line('n' + std::to_string(node));
  return text;
}

core::Result<void> place(TestCluster& cluster, JobId job, std::uint32_t replica,
                         const std::string& node, std::uint32_t attempt = 0) {
  return cluster.tell(ReplicaPlaced{job, ReplicaId{replica}, attempt, node});
}

template <class Effect>
std::size_t count_of(const std::vector<ClusterEffect>& effects) {
  return static_cast<std::size_t>(std::count_if(
      effects.begin(), effects.end(),
      [](const ClusterEffect& effect) { return std::holds_alternative<Effect>(effect); }));
}

TEST(SlurmCluster, ReplicasWaitTogetherAndRunWhereTheyWerePlaced) {
  TestCluster cluster(slurm_setup());
  const JobId job = cluster.ask(small_job());
  EXPECT_EQ(count_of<QueueReplica>(cluster.take_effects()), 2U);
  EXPECT_EQ(cluster[job].queued.size(), 2U);
  EXPECT_EQ(cluster[job].phase(), JobPhase::waiting);
  ASSERT_TRUE(place(cluster, job, 2, "n3"));
  ASSERT_TRUE(place(cluster, job, 1, "n1"));
  EXPECT_EQ(cluster[job].phase(), JobPhase::running);
  EXPECT_TRUE(cluster[job].queued.empty());
  EXPECT_TRUE(cluster.take_effects().empty()) << "they run already";
  cluster.answer_all(job, "42");
  EXPECT_EQ(cluster[job].phase(), JobPhase::accepted);
  EXPECT_FALSE(place(cluster, job, 1, "n1")) << "nobody waits for it any more";
  cluster->check();
}

TEST(SlurmCluster, AReplicaOnAnotherNodeOfAnOwnerIsNotStartedAndAskedForAnew) {
  TestCluster cluster(slurm_setup());
  const JobId job = cluster.ask(small_job());
  ASSERT_TRUE(place(cluster, job, 1, "n1"));
  cluster.take_effects();
  const auto refused = place(cluster, job, 2, "n2");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, core::ErrorCode::refused);
  EXPECT_EQ(count_of<QueueReplica>(cluster.take_effects()), 1U);
  const QueuedReplica* queued = cluster[job].find_queued(ReplicaId{2});
  ASSERT_NE(queued, nullptr);
  EXPECT_EQ(queued->attempt, 1U);
  EXPECT_EQ(submission_of(*cluster, {}, cluster[job], *queued).value().exclude,
            std::vector<std::string>{"n[1-2]"});
  EXPECT_FALSE(place(cluster, job, 2, "n3")) << "that attempt is over";
  EXPECT_TRUE(place(cluster, job, 2, "n3", 1));
  EXPECT_EQ(cluster[job].find(ReplicaId{2})->attempt, 1U);
  cluster->check();
}

TEST(SlurmCluster, ItsPolicyPutsWhatWaitsInOrder) {
  TestCluster cluster(slurm_setup() + "  priority: {policy: 500}\npolicy: sjf+easy\n");
  EXPECT_EQ(cluster->setup().slurm->priority.policy, 500U);
  core::JobDescription description = small_job();
  const JobId first = cluster.ask(description);
  description.time_limit /= 2;
  const JobId shorter = cluster.ask(description);
  std::vector<JobId> jobs;
  for (const auto& [job, replica] : cluster->coordinator().queue_in_order(cluster->time())) {
    jobs.push_back(job);
  }
  EXPECT_EQ(jobs, (std::vector<JobId>{shorter, shorter, first, first}));
}

TEST(SlurmCluster, ANodeThatTheClusterDoesNotKnowRunsNothing) {
  TestCluster cluster(slurm_setup());
  const JobId job = cluster.ask(small_job());
  EXPECT_FALSE(place(cluster, job, 1, "stranger"));
  EXPECT_EQ(cluster[job].find_queued(ReplicaId{1})->attempt, 1U);
  EXPECT_EQ(cluster[job].find_queued(ReplicaId{2})->attempt, 0U);
}

TEST(SlurmCluster, WhatSlurmDropsIsAskedForAnewAndWhatItCanNeverRunFails) {
  TestCluster cluster(slurm_setup());
  const JobId job = cluster.ask(small_job());
  const auto refuse = [&](std::uint32_t replica, std::uint32_t attempt, bool for_good) {
    return cluster.tell(ReplicaRefused{job, ReplicaId{replica}, attempt, for_good, "no luck"});
  };
  ASSERT_TRUE(refuse(1, 0, false));
  EXPECT_FALSE(refuse(1, 0, false)) << "that attempt is over";
  EXPECT_EQ(cluster[job].find_queued(ReplicaId{1})->attempt, 1U);
  EXPECT_EQ(cluster[job].find_queued(ReplicaId{1})->refused, "no luck");
  for (int i = 0; i < 20 && !cluster[job].decided; ++i) {
    const QueuedReplica queued = cluster[job].queued.front();
    ASSERT_TRUE(refuse(queued.replica.value, queued.attempt, true));
  }
  EXPECT_EQ(cluster[job].phase(), JobPhase::failed);
  EXPECT_TRUE(cluster[job].queued.empty());
  cluster->check();
}

TEST(SlurmCluster, AJobInAContainerGetsTenMinutesMoreToFetchItsImage) {
  TestCluster cluster(slurm_setup());
  const auto minutes = [&cluster](const core::JobDescription& description) {
    const JobRecord& job = cluster[cluster.ask(description)];
    return submission_of(*cluster, {}, job, job.queued.front()).value().time_limit_min;
  };
  core::JobDescription contained = small_job();
  contained.container = core::JobContainer{.image = "oci:/images/small"};
  EXPECT_EQ(minutes(contained), minutes(small_job()) + 10);
}

TEST(SlurmCluster, WhatWaitsIsTakenBackWhenAJobIsWithdrawn) {
  TestCluster cluster(slurm_setup());
  const JobId job = cluster.ask(small_job());
  ASSERT_TRUE(place(cluster, job, 1, "n1"));
  cluster.take_effects();
  ASSERT_TRUE(cluster.tell(JobWithdrawn{job, "alice"}));
  const auto effects = cluster.take_effects();
  EXPECT_EQ(count_of<UnqueueReplica>(effects), 1U);
  EXPECT_EQ(count_of<StopExecutor>(effects), 1U);
  EXPECT_TRUE(cluster[job].queued.empty());
  ASSERT_TRUE(cluster.lose(job, 1, coordinator::ReplicaEnding::aborted));
  EXPECT_EQ(cluster[job].phase(), JobPhase::cancelled);
  cluster->check();
}

TEST(SlurmCluster, AReplicaThatBeginsAfterTheDeadlineOfItsJobIsNotStarted) {
  TestCluster cluster(slurm_setup());
  core::JobDescription late = small_job();
  late.deadline_after = core::seconds(10);
  const JobId job = cluster.ask(late);
  cluster.take_effects();
  static_cast<void>(cluster.tell_at(cluster.time() + core::seconds(20),
                                    ReplicaPlaced{job, ReplicaId{1}, 0, "n1"}));
  EXPECT_TRUE(cluster[job].decided);
  EXPECT_TRUE(cluster[job].replicas.empty());
  EXPECT_EQ(count_of<UnqueueReplica>(cluster.take_effects()), 2U);
  cluster->check();
}

TEST(SlurmCluster, ATrustedNodeDecidesWhereTwoDisagree) {
  TestCluster cluster(slurm_setup("arbitrated"));
  const JobId job = cluster.ask(small_job());
  ASSERT_TRUE(place(cluster, job, 1, "n1"));
  ASSERT_TRUE(place(cluster, job, 2, "n3"));
  for (const std::uint32_t replica : {1U, 2U}) ASSERT_TRUE(cluster.commit(job, replica));
  ASSERT_TRUE(cluster.reveal(job, 1, "right"));
  ASSERT_TRUE(cluster.reveal(job, 2, "wrong"));
  ASSERT_EQ(cluster[job].queued.size(), 1U);
  EXPECT_EQ(submission_of(*cluster, {}, cluster[job], cluster[job].queued[0]).value().features,
            "nexa_tier_hpc");
  ASSERT_TRUE(place(cluster, job, 3, "n6"));
  ASSERT_TRUE(cluster.commit(job, 3));
  ASSERT_TRUE(cluster.reveal(job, 3, "right"));
  EXPECT_EQ(cluster[job].phase(), JobPhase::accepted);
  EXPECT_EQ(cluster[job].replicas[1].verdict.state, validator::ReplicaState::invalid);
}

TEST(SlurmCluster, EachStepOfAJobOfSlurmHasAJobOfItsOwn) {
  TestCluster cluster(slurm_setup());
  for (const std::uint32_t step : {0U, 1U}) {
    JobAsked asked{.job = cluster->next_job(), .user = "alice", .description = small_job()};
    asked.batch_job = BatchJob{.id = 7, .submission = "c0ffee", .step = step};
    ASSERT_TRUE(cluster.tell(asked));
    const auto read = parse_fact_line(to_line(cluster.log().back()), "facts", 1);
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_EQ(std::get<JobAsked>(read->fact).batch_job, asked.batch_job);
  }
  EXPECT_EQ(cluster->asked_with("alice", 7).size(), 2U);
}

TEST(SlurmCluster, AJobIsFoundByTheOneOfSlurmThatHasAskedForIt) {
  TestCluster cluster(slurm_setup());
  const BatchJob batch_job{.id = 7, .submission = "c0ffee"};
  JobAsked asked{.job = cluster->next_job(), .user = "alice", .description = small_job()};
  asked.batch_job = batch_job;
  ASSERT_TRUE(cluster.tell(asked));
  ASSERT_EQ(cluster->asked_with("alice", 7).size(), 1U);
  EXPECT_EQ(cluster->asked_with("alice", 7).front(), asked.job);
  EXPECT_EQ(cluster->find(asked.job)->batch_job, batch_job);
  EXPECT_TRUE(cluster->asked_with("mallory", 7).empty());
  EXPECT_TRUE(cluster->asked_with("alice", 8).empty());

  const std::string line = to_line(cluster.log().back());
  EXPECT_NE(line.find(R"("batch_job":{"id":7,"submission":"c0ffee"})"), std::string::npos);
  const auto read = parse_fact_line(line, "facts", 1);
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(std::get<JobAsked>(read->fact).batch_job, batch_job);
  std::string wrong = line;
  wrong.replace(wrong.find(R"("id":7)"), 6, R"("id":0)");
  EXPECT_FALSE(parse_fact_line(wrong, "facts", 1));
}

/// What Slurm is told to try first, of so many nodes whose prices are 1, 2 … `prices` in turn.
std::string ranking_by_price(int nodes, int prices, const std::string& suffix = "") {
  std::string setup = "name: " + cluster_name + "\npolicy: cheapest_first\nwelcome: 1000\nnodes:\n";
  std::string keys;
  for (int node = 0; node < nodes; ++node) {
    const std::string name = 'n' + std::to_string(1001 + node) + suffix;
    setup += "  - {name: " + name + ", tier: cpu, memory: 2 GiB, owner: of-" + name +
             ", price: " + std::to_string(1 + node % prices) + "}\n";
    keys += key_line(name);
  }
  TestCluster cluster(setup + "slurm:\n  listen: 127.0.0.1:7310\n  keys:\n" + keys);
  const JobRecord& job = cluster[cluster.ask(small_job())];
  return submission_of(*cluster, {}, job, job.queued.front()).value().ranking;
}

TEST(SlurmCluster, SlurmHearsTheRanksOfNodesButTheLast) {
  // Equal nodes of different owners are drawn, here by the tests' secret.
  EXPECT_EQ(ranking_by_price(4, 1), "n1002>n1001>n1003");
  EXPECT_EQ(ranking_by_price(4, 3), "n1004>n1001>n1002");
}

TEST(SlurmCluster, RanksBehindTheBestOnesDoubleInSize) {
  EXPECT_EQ(ranking_by_price(20, 20), "n1001>n1002>n1003>n1004>n[1005-1008]>n[1009-1016]");
}

TEST(SlurmCluster, RanksThatWouldMakeALongTextAreLeftOut) {
  const std::string ranking = ranking_by_price(300, 3, std::string(40, 'x'));
  EXPECT_EQ(std::count(ranking.begin(), ranking.end(), 'n'), 100) << "the first rank, whole";
}

TEST(SlurmCluster, ItsFactsAreReadAsTheyWereWritten) {
  const std::vector<RecordedFact> facts{
      {.time = core::at_seconds(5),
       .fact = ReplicaPlaced{JobId{7}, ReplicaId{2}, 3, "n1", 1'800'000'000},
       .decisions = 1,
       .entries = 2},
      {.time = core::at_seconds(6),
       .fact = ReplicaRefused{JobId{7}, ReplicaId{2}, 3, true, "no such partition"},
       .decisions = 1,
       .entries = 2}};
  for (const RecordedFact& fact : facts) {
    const std::string line = to_line(fact);
    const auto read = parse_fact_line(line.substr(0, line.size() - 1), "facts", 1);
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_EQ(to_line(*read), line);
  }
}

template <class Value>
Value taken(core::Result<Value> result) {
  if (!result) throw std::runtime_error(result.error().message);
  return std::move(*result);
}

/// A job of no cluster, which is cancelled as soon as what was said with it has been considered.
const std::string stray = R"({"key":"99.1.0","id":99,"state":"running","node":"n1"})";

std::string known(const std::string& jobs) {
  return R"({"known":{"jobs":[)" + jobs + "]}}\n";
}

/// Slurm's part is a program that says what a test has written, and keeps what it hears.
class SlurmReplicasTest : public ::testing::Test {
 protected:
  SlurmReplicasTest() {
    const std::string gateway =
        scratch_.file("gateway", "#!/bin/sh\ncd " + scratch_.path() +
                                     "\ncat said\nwhile read -r line; do echo \"$line\" >> heard; "
                                     "done\n");
    EXPECT_EQ(::chmod(gateway.c_str(), 0700), 0);
    std::string setup = slurm_setup("arbitrated") + "  gateway: " + gateway + '\n';
    setup.replace(setup.find(":7310"), 5, ":0");
    daemon_ = taken(Daemon::open({.state = scratch_.file("state"),
                                  .setup = {.file = setup},
                                  .setup_file = "cluster.yaml",
                                  .program = "/bin/false",
                                  .version = "test"},
                                 poller_));
    slurm_ = daemon_->backends().slurm();
  }

  JobId ask(const core::JobDescription& description = small_job()) {
    const JobId job = daemon_->events().cluster().next_job();
    tell(JobAsked{.job = job, .user = "alice", .description = description});
    return job;
  }
  void tell(const ClusterFact& fact) {
    const auto done = daemon_->events().tell(fact);
    EXPECT_TRUE(done) << done.error().message;
  }
  const JobRecord& record(JobId job) { return *daemon_->events().cluster().find(job); }

  /// All that the gateway has heard, once this is part of it.
  std::string wait_for(const std::string& text) {
    for (int round = 0; round < 10'000; ++round) {
      slurm_->advance(daemon_->events().now());
      EXPECT_TRUE(poller_.wait(core::Duration{2000}));
      const std::string heard = base::testing::bytes_of(scratch_.file("heard"));
      if (heard.find(text) != std::string::npos) return heard;
    }
    ADD_FAILURE() << "the gateway has not heard " << text;
    return {};
  }
  std::string say(const std::string& lines) {
    std::ofstream(scratch_.file("said")) << lines;
    return wait_for(R"({"cancel":{"key":"99.1.0"}})");
  }

  base::testing::Scratch scratch_;
  base::Poller poller_ = taken(base::Poller::create());
  std::unique_ptr<Daemon> daemon_;
  SlurmReplicas* slurm_ = nullptr;
};

TEST_F(SlurmReplicasTest, WhoCancelsAReplicaCancelsItsJobUnlessItHasAResult) {
  const JobId ended = ask();
  const JobId goes_on = ask();
  for (const JobId job : {ended, goes_on}) tell(ReplicaPlaced{job, ReplicaId{1}, 0, "n1"});
  tell(ReplicaCommitted{.job = goes_on, .replica = ReplicaId{1}, .commitment = {}, .usage = {}});
  const std::string cancelled = R"(,"id":5,"state":"ended","node":"n1","how":"cancelled"},)";
  say(known(R"({"key":"1.1.0")" + cancelled + R"({"key":"2.1.0")" + cancelled + stray));
  EXPECT_EQ(record(ended).withdrawn, "cancelled by scancel");
  EXPECT_EQ(record(goes_on).withdrawn, "");
}

TEST_F(SlurmReplicasTest, WhoCancelsAReplicaCancelsItsJobAlsoWhenTheNodeIsTheFirstToTell) {
  const JobId job = ask();
  tell(ReplicaPlaced{job, ReplicaId{1}, 0, "n1"});
  tell(ReplicaLost{.job = job,
                   .replica = ReplicaId{1},
                   .ending = coordinator::ReplicaEnding::error,
                   .how = "signal",
                   .message = "killed by signal 15",
                   .exit_status = 15,
                   .usage = {}});
  say(known(R"({"key":"1.1.0","id":5,"state":"running","node":"n1"})") +
      R"({"job":{"key":"1.1.0","id":5,"state":"ended","node":"n1","how":"cancelled"}})" + '\n' +
      known(stray));
  EXPECT_EQ(record(job).withdrawn, "cancelled by scancel");
}

TEST_F(SlurmReplicasTest, WhoCancelsAReplicaThatWaitsCancelsItsJob) {
  const JobId job = ask();
  say(known(R"({"key":"1.1.0","id":5,"state":"ended","how":"cancelled"},)" + stray));
  EXPECT_EQ(record(job).withdrawn, "cancelled by scancel");
}

TEST_F(SlurmReplicasTest, ANodeThatCancelsWhatItCannotStartEndsNothing) {
  const JobId job = ask();
  say(known(R"({"key":"1.1.0","id":5,"state":"ended","node":"n1","how":"cancelled","signal":15},)" +
            stray));
  EXPECT_EQ(record(job).withdrawn, "");
  EXPECT_NE(record(job).find_queued(ReplicaId{1}), nullptr) << "it is tried again";
}

TEST_F(SlurmReplicasTest, ASecondLaunchThatIsCancelledEndsNothing) {
  const JobId once = ask();
  const JobId twice = ask();
  for (const JobId job : {once, twice}) tell(ReplicaPlaced{job, ReplicaId{1}, 0, "n1", 100});
  const std::string cancelled = R"(,"id":5,"state":"ended","node":"n1","how":"cancelled"},)";
  say(known(R"({"key":"1.1.0","launch":100)" + cancelled + R"({"key":"2.1.0","launch":104)" +
            cancelled + stray));
  EXPECT_EQ(record(once).withdrawn, "cancelled by scancel");
  EXPECT_EQ(record(twice).withdrawn, "");
}

TEST_F(SlurmReplicasTest, AnEarlierAttemptThatIsCancelledEndsNothing) {
  const JobId job = ask();
  tell(ReplicaRefused{job, ReplicaId{1}, 0, false, "no luck"});
  tell(ReplicaPlaced{job, ReplicaId{1}, 1, "n1"});
  say(known(R"({"key":"1.1.0","id":5,"state":"ended","how":"cancelled"},)"
            R"({"key":"1.1.1","id":6,"state":"running","node":"n1"},)" +
            stray));
  EXPECT_EQ(record(job).withdrawn, "");
}

TEST_F(SlurmReplicasTest, AReplicaThatHasHandedInIsNotCancelled) {
  const JobId job = ask();
  tell(ReplicaPlaced{job, ReplicaId{1}, 0, "n1"});
  tell(ReplicaCommitted{.job = job, .replica = ReplicaId{1}, .commitment = {}, .usage = {}});
  const std::string heard =
      say(known(R"({"key":"1.1.0","id":5,"state":"running","node":"n1"},)" + stray));
  EXPECT_EQ(heard.find(R"({"cancel":{"key":"1.1.0"}})"), std::string::npos);
}

TEST_F(SlurmReplicasTest, WhatNoNodeTakesIsOfferedOnceOneDoes) {
  const auto drain = [this](const std::string& node, bool undo) {
    tell(NodeDrained{.node = node, .undo = undo, .by = "root"});
  };
  for (const char* node : {"n1", "n2", "n3", "n4", "n5"}) drain(node, false);
  core::JobDescription large = small_job();
  large.resources.memory_kib = (2U << 20) - large.resources.disk_kib;  // all that a node has
  ask(large);
  EXPECT_EQ(say(known(stray)).find("submit"), std::string::npos);
  drain("n3", true);
  slurm_->advance(daemon_->events().now() + core::seconds(11));
  const std::string heard = wait_for(R"("features":"nexa_tier_cpu","exclude":["n[1-2,4-5]"]}})");
  EXPECT_NE(heard.find(R"("memory_mib":2048,)"), std::string::npos);
}

TEST_F(SlurmReplicasTest, AReplicaThatSlurmHasNoNodeForIsAskedForAnew) {
  const JobId job = ask();
  const std::string waits = R"({"key":"1.1.0","id":5,"state":"pending","reason":"BeginTime"})";
  say(known("") + R"({"job":)" + waits + "}\n" + known(waits + ',' + stray));
  slurm_->advance(daemon_->events().now() + core::seconds(200));
  EXPECT_EQ(record(job).find_queued(ReplicaId{1})->attempt, 0U);
  slurm_->advance(daemon_->events().now() + core::seconds(301));
  EXPECT_EQ(record(job).find_queued(ReplicaId{1})->attempt, 1U);
  wait_for(R"({"cancel":{"key":"1.1.0"}})");
}

TEST_F(SlurmReplicasTest, SlurmIsNotStormedWithWhatItHasNotTaken) {
  std::string lines = known("");
  for (int job = 100; job < 1100; ++job) {
    lines += R"({"refused":{"key":")" + std::to_string(job) +
             R"(.1.0","message":"too many jobs","may_pass":true}})" + '\n';
  }
  say(lines + known(stray));
  slurm_->advance(daemon_->events().now() + core::seconds(11));
  EXPECT_TRUE(slurm_->next_event()) << "all of them were due";
}

}  // namespace
}  // namespace nexa::daemon::slurm_cluster_test
