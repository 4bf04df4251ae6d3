// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/gateway/gateway.hpp"

#include <nlohmann/json.hpp>
#include <random>

#include "tests/slurm/attempt_of.hpp"
#include "tests/slurm/fake_slurm.hpp"

namespace nexa::slurm::gateway_test {
namespace {

using nlohmann::json;

TEST_F(GatewayTest, TellsEachStateOfAJobOnce) {
  EXPECT_EQ(pass(seconds(1)), Lines{R"({"known":{"jobs":[]}})"});
  gateway_.take(submit_text("1.1.0"));
  EXPECT_EQ(pass(seconds(5)), Lines{submitted_1});
  slurm_.run(1);
  EXPECT_EQ(pass(seconds(5)), Lines{running_1});
  slurm_.end(1, JobEnding::completed);
  EXPECT_EQ(pass(seconds(70)), Lines{completed_1});
  slurm_.jobs.clear();
  EXPECT_EQ(pass(seconds(70)), Lines{});
}

TEST_F(GatewayTest, TellsThatAShortJobHasRun) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(milliseconds(2));
  slurm_.run(1);
  slurm_.end(1, JobEnding::completed);
  EXPECT_EQ(pass(seconds(1)), (Lines{running_1, completed_1}));
}

TEST_F(GatewayTest, StartsWithWhatSlurmKnows) {
  slurm_.jobs[1] = FakeSlurm::make(attempt_of(1, 1, 0), 1);
  slurm_.run(1);
  gateway_.take(submit_text("1.1.0"));
  const std::string known =
      R"({"known":{"jobs":[{"key":"1.1.0","id":1,"state":"running","node":"n1"}]}})";
  EXPECT_EQ(pass(seconds(1)), (Lines{known, submitted_1, running_1}));
  EXPECT_EQ(slurm_.jobs.size(), 1U);
}

TEST_F(GatewayTest, MakesNoSecondJobForAReplicaWhoseEndWasRecorded) {
  slurm_.jobs[1] = FakeSlurm::make(attempt_of(1, 1, 0), 1);
  slurm_.run(1);
  slurm_.end(1, JobEnding::completed);
  slurm_.recorded = {slurm_.jobs.extract(1).mapped()};
  pass(seconds(1));
  gateway_.take(R"({"recall":{"keys":["1.1.0","2.1.0"]}})");
  gateway_.take(submit_text("1.1.0"));
  slurm_.answers = false;
  EXPECT_EQ(pass(seconds(5)), Lines{});
  slurm_.answers = true;
  EXPECT_EQ(pass(seconds(70)), Lines{completed_1});
  gateway_.take(submit_text("1.1.0"));
  EXPECT_EQ(pass(seconds(5)), Lines{});
  EXPECT_TRUE(slurm_.jobs.empty());
}

TEST_F(GatewayTest, TellsTheRecordedEndOfAJobThatWasForgottenBetweenTwoLooks) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(seconds(5));
  slurm_.run(1);
  slurm_.end(1, JobEnding::completed);
  slurm_.recorded = {slurm_.jobs.extract(1).mapped()};
  EXPECT_EQ(pass(seconds(70)), Lines{completed_1});
}

TEST_F(GatewayTest, KeepsCommandsWhileTheControllerIsDown) {
  slurm_.answers = false;
  gateway_.take(submit_text("1.1.0"));
  EXPECT_EQ(pass(seconds(100)), Lines{});
  slurm_.answers = true;
  EXPECT_EQ(pass(seconds(3)), (Lines{R"({"known":{"jobs":[]}})", submitted_1}));
  slurm_.answers = false;
  gateway_.take(submit_text("2.1.0"));
  EXPECT_EQ(pass(seconds(100)), Lines{});
  slurm_.answers = true;
  EXPECT_EQ(pass(seconds(3)), Lines{R"({"submitted":{"key":"2.1.0","id":2}})"});
  const std::string down =
      "slurmctld is not responding: down; commands are queued until it responds\n";
  const std::string up = "slurmctld is responding again\n";
  EXPECT_EQ(gateway_.take_notes(), down + up + down + up);
}

TEST_F(GatewayTest, FindsTheJobWhoseSubmissionWasNotAnswered) {
  pass(seconds(1));
  slurm_.loses_answers = true;
  gateway_.take(submit_text("1.1.0"));
  EXPECT_EQ(pass(seconds(5)),
            (Lines{submitted_1, R"({"job":{"key":"1.1.0","id":1,"state":"pending"}})"}));
  EXPECT_EQ(slurm_.jobs.size(), 1U);
}

TEST_F(GatewayTest, SubmitsAgainWhatSlurmHasNotGot) {
  pass(seconds(1));
  slurm_.loses_answers = slurm_.loses_requests = true;
  gateway_.take(submit_text("1.1.0"));
  EXPECT_EQ(pass(seconds(1)), Lines{});
  slurm_.loses_answers = slurm_.loses_requests = false;
  EXPECT_EQ(pass(seconds(5)), Lines{R"({"submitted":{"key":"1.1.0","id":2}})"});
  EXPECT_EQ(slurm_.jobs.size(), 1U);
}

TEST_F(GatewayTest, GivesUpASubmissionThatIsNeverAnswered) {
  pass(seconds(1));
  slurm_.loses_answers = slurm_.loses_requests = true;
  gateway_.take(submit_text("1.1.0"));
  EXPECT_EQ(pass(seconds(60)),
            Lines{R"({"refused":{"key":"1.1.0","message":"slurmctld failed to respond to the )"
                  R"(submission 3 times","may_pass":true}})"});
  EXPECT_EQ(slurm_.next_id, 4U);
}

TEST_F(GatewayTest, WaitsForAMissingJobBeforeItCountsAsGone) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(seconds(1));
  const auto jobs = std::exchange(slurm_.jobs, {});
  EXPECT_EQ(pass(seconds(9)), Lines{});
  slurm_.jobs = jobs;
  EXPECT_EQ(pass(seconds(30)), Lines{});
  slurm_.jobs.clear();
  slurm_.answers = false;
  EXPECT_EQ(pass(seconds(100)), Lines{});
  slurm_.answers = true;
  EXPECT_EQ(pass(seconds(20)),
            Lines{R"({"job":{"key":"1.1.0","id":1,"state":"ended","how":"vanished",)"
                  R"("exit_status":0,"signal":0}})"});
}

TEST_F(GatewayTest, CancelsUntilTheJobHasEnded) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(seconds(1));
  const auto saved = slurm_.jobs;
  gateway_.take(cancel_text("1.1.0"));
  pass(milliseconds(2));
  EXPECT_EQ(slurm_.jobs.at(1).ending, JobEnding::cancelled);
  slurm_.jobs = saved;  // the controller has died before it saved that
  EXPECT_EQ(pass(seconds(70)),
            Lines{R"({"job":{"key":"1.1.0","id":1,"state":"ended","how":"cancelled",)"
                  R"("exit_status":0,"signal":0}})"});
}

TEST_F(GatewayTest, GivesAFurtherReplicaThePlaceThatItsJobHad) {
  pass(seconds(1));
  for (const char* key : {"1.1.0", "1.2.0", "2.1.0", "3.1.0"}) gateway_.take(submit_text(key));
  pass(seconds(1));
  EXPECT_EQ(slurm_.jobs.at(2).priority, 999U);  // nothing has started yet
  slurm_.run(2);
  slurm_.run(3);
  pass(seconds(1));
  for (const char* key : {"1.3.0", "2.2.0", "3.2.0"}) gateway_.take(submit_text(key));
  slurm_.answers = false;
  pass(seconds(1));
  slurm_.answers = true;
  pass(seconds(5));
  EXPECT_EQ(slurm_.jobs.at(5).priority, 1000U);
  EXPECT_EQ(slurm_.jobs.at(6).priority, 999U);
  EXPECT_EQ(slurm_.jobs.at(7).priority, 994U);  // whose job waits itself
  EXPECT_EQ(gateway_.take_notes().find("stays"), std::string::npos);
}

TEST_F(GatewayTest, MovesAFurtherReplicaAlsoWhereAllHaveTheLowestPriority) {
  slurm_.next_priority = 1;
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(seconds(1));
  slurm_.run(1);
  pass(seconds(1));
  slurm_.next_priority = 1;
  gateway_.take(submit_text("1.2.0"));
  pass(seconds(5));
  EXPECT_EQ(slurm_.jobs.at(2).priority, 1U + 2U);
}

TEST_F(GatewayTest, MovesNothingThatHasStartedOrIsHeld) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(seconds(1));
  slurm_.run(1);
  pass(seconds(1));
  for (const char* key : {"1.2.0", "1.3.0"}) gateway_.take(submit_text(key));
  pass(milliseconds(2));
  slurm_.run(2);
  slurm_.jobs.at(3).priority = 0;
  pass(seconds(5));
  EXPECT_EQ(slurm_.jobs.at(2).priority, 999U);
  EXPECT_EQ(slurm_.jobs.at(3).priority, 0U);
}

TEST_F(GatewayTest, AnswersACancelledSubmissionThatNeverBecameAJob) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  gateway_.take(cancel_text("1.1.0"));
  gateway_.take(cancel_text("2.1.0"));
  EXPECT_EQ(pass(seconds(5)),
            (Lines{R"({"job":{"key":"2.1.0","id":0,"state":"ended","how":"vanished",)"
                   R"("exit_status":0,"signal":0}})",
                   R"({"refused":{"key":"1.1.0","message":"cancelled before it was submitted",)"
                   R"("may_pass":false}})"}));
  EXPECT_TRUE(slurm_.jobs.empty());
}

TEST_F(GatewayTest, LetsNoJobRunAgainWhoseEndWasTold) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(seconds(1));
  const auto saved = slurm_.jobs;
  slurm_.end(1, JobEnding::node_fail);
  EXPECT_EQ(pass(seconds(1)).size(), 1U);
  slurm_.jobs = saved;
  EXPECT_EQ(pass(seconds(5)), Lines{});
  EXPECT_EQ(slurm_.jobs.count(1), 0U);
  EXPECT_EQ(gateway_.take_notes(),
            "cancelled duplicate jobs, whose replicas had already run or had another job: 1\n");
}

TEST_F(GatewayTest, EndsAJobWhoseRunTheControllerHasForgotten) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(seconds(1));
  const auto saved = slurm_.jobs;
  slurm_.run(1);
  EXPECT_EQ(pass(seconds(1)), Lines{running_1});
  slurm_.jobs = saved;
  EXPECT_EQ(pass(seconds(5)),
            Lines{R"({"job":{"key":"1.1.0","id":1,"state":"ended","node":"n1","how":"vanished",)"
                  R"("exit_status":0,"signal":0}})"});
  EXPECT_EQ(slurm_.jobs.count(1), 0U);
}

TEST_F(GatewayTest, SetsTheSiteFactorOfWhatWaitsAndTellsIt) {
  const auto prefer = [&](const std::string& key, int site_factor) {
    gateway_.take(R"({"prefer":{"key":")" + key + R"(","site_factor":)" +
                  std::to_string(site_factor) + "}}");
  };
  pass(seconds(1));
  for (const char* key : {"1.1.0", "2.1.0"}) gateway_.take(submit_text(key));
  pass(seconds(1));
  slurm_.run(2);
  pass(seconds(5));
  for (const char* key : {"1.1.0", "2.1.0", "3.1.0"}) prefer(key, 500);
  const std::string raised =
      R"({"job":{"key":"1.1.0","id":1,"state":"pending","site_factor":500}})";
  EXPECT_EQ(pass(seconds(70)), Lines{raised}) << "told once, and only what waits is changed";
  EXPECT_EQ(slurm_.jobs.at(1).site_factor, 500U);
  EXPECT_EQ(slurm_.jobs.at(2).site_factor, 0U);
  slurm_.refuses_changes = true;
  prefer("1.1.0", 0);
  EXPECT_EQ(pass(seconds(70)), Lines{}) << "nexad asks again if it still wants it";
}

TEST_F(GatewayTest, LetsAJobBeginThatWaitsForAVerdict) {
  slurm_.batch_jobs = {{7, BatchState::running}, {8, BatchState::waiting}};
  EXPECT_EQ(pass(seconds(1)), Lines{R"({"known":{"jobs":[],"open":[7]}})"});
  gateway_.take(R"({"release":{"job":7,"user":"alice"}})");
  gateway_.take(R"({"watch":{"job":7,"user":"alice"}})");
  pass(seconds(10));
  EXPECT_EQ(slurm_.batch_jobs.at(7), BatchState::running) << "it has not left its node yet";
  slurm_.batch_jobs[7] = BatchState::deferred;
  EXPECT_EQ(pass(seconds(5)), Lines{});
  EXPECT_EQ(slurm_.batch_jobs.at(7), BatchState::waiting);
  slurm_.batch_jobs[7] = BatchState::deferred;
  pass(seconds(100));
  EXPECT_EQ(slurm_.batch_jobs.at(7), BatchState::deferred) << "nobody has asked for that again";
}

TEST_F(GatewayTest, LetsNobodyReleaseTheJobOfAnother) {
  slurm_.batch_jobs = {{7, BatchState::deferred}};
  pass(seconds(1));
  gateway_.take(R"({"watch":{"job":7,"user":"alice"}})");
  gateway_.take(R"({"release":{"job":7,"user":"mallory"}})");
  pass(seconds(5));
  EXPECT_EQ(slurm_.batch_jobs.at(7), BatchState::deferred);
  EXPECT_EQ(gateway_.take_notes(), "cannot release job 7: Access/permission denied\n");
  gateway_.take(R"({"release":{"job":7,"user":"alice"}})");
  pass(seconds(5));
  EXPECT_EQ(slurm_.batch_jobs.at(7), BatchState::waiting);
}

TEST_F(GatewayTest, TellsTheEndOfAJobThatIsWatched) {
  slurm_.batch_jobs = {{7, BatchState::deferred}, {8, BatchState::deferred}};
  pass(seconds(1));
  for (const char* id : {"7", "8"}) {
    gateway_.take(R"({"watch":{"user":"alice","job":)" + std::string(id) + "}}");
  }
  EXPECT_EQ(pass(seconds(5)), Lines{});
  slurm_.batch_jobs[7] = BatchState::ended;
  EXPECT_EQ(pass(seconds(5)), Lines{R"({"ended":{"job":7,"user":"alice"}})"});
  slurm_.batch_jobs.clear();  // Slurm has forgotten both
  EXPECT_EQ(pass(seconds(5)), Lines{});
  EXPECT_EQ(pass(seconds(30)), Lines{R"({"ended":{"job":8,"user":"alice"}})"});
}

TEST_F(GatewayTest, LooksAtOnceWhenItIsToldTo) {
  pass(seconds(30));
  slurm_.jobs[1] = FakeSlurm::make(attempt_of(1, 1, 0), 1);
  slurm_.run(1);
  EXPECT_EQ(pass(seconds(1)), Lines{});
  gateway_.look_soon();
  EXPECT_EQ(pass(milliseconds(2)), Lines{running_1});
}

TEST_F(GatewayTest, LooksNoMoreOftenThanSlurmBearsHoweverMuchThereIsToSee) {
  slurm_.cost_of_look = milliseconds(50);
  pass(seconds(5));
  slurm_.looks = 0;
  for (int round = 0; round < 1000; ++round) {
    gateway_.take(submit_text(std::to_string(round) + ".1.0"));
    gateway_.look_soon();
    pass(milliseconds(10));
  }
  // A fiftieth of ten seconds is four such looks. The first slow one costs no pause.
  EXPECT_GE(slurm_.looks, 3);
  EXPECT_LE(slurm_.looks, 6);
}

// A node waits two minutes for its replica's task.
TEST_F(GatewayTest, ReportsAStartWithinAMinuteIfEveryLookIsSlow) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(milliseconds(2));
  slurm_.cost_of_look = seconds(9);
  // Only a look that finds a change has a cost.
  for (const char* const key : {"2.1.0", "3.1.0"}) {
    gateway_.take(submit_text(key));
    const int looks = slurm_.looks;
    while (slurm_.looks == looks) pass(milliseconds(1));
  }
  slurm_.run(1);
  gateway_.look_soon();
  EXPECT_EQ(pass(seconds(27)), Lines{});
  EXPECT_EQ(pass(seconds(33)), Lines{running_1});
}

TEST_F(GatewayTest, LooksAgainSoonAfterASingleSlowLook) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(milliseconds(2));
  slurm_.cost_of_look = seconds(3);
  const int looks = slurm_.looks;
  while (slurm_.looks == looks) pass(milliseconds(1));
  slurm_.cost_of_look = milliseconds(1);
  slurm_.run(1);
  EXPECT_EQ(pass(seconds(1)), Lines{running_1});
}

TEST_F(GatewayTest, DoesNotAskAControllerThatIsDownMoreOftenWhenItIsToldToLook) {
  slurm_.answers = false;
  pass(seconds(1));
  slurm_.answers = true;
  gateway_.look_soon();
  EXPECT_EQ(pass(milliseconds(100)), Lines{});
  EXPECT_EQ(pass(seconds(2)), Lines{R"({"known":{"jobs":[]}})"});
}

TEST_F(GatewayTest, PausesTwiceAsLongAsALookTookToTimeOut) {
  slurm_.answers = false;
  gateway_.step(now_);
  now_ += seconds(10);
  gateway_.note_time(now_);
  slurm_.answers = true;
  gateway_.look_soon();
  EXPECT_EQ(pass(seconds(19)), Lines{});
  EXPECT_EQ(pass(seconds(2)), Lines{R"({"known":{"jobs":[]}})"});
}

TEST_F(GatewayTest, PassesOnEachDrainAndResumeOnce) {
  pass(seconds(1));
  gateway_.take(R"({"drain":{"node":"n1","reason":"nexapod: job 7"}})");
  gateway_.take(R"({"drain":{"node":"n2"}})");
  const std::vector<DrainCommand> drains = gateway_.take_drains();
  ASSERT_EQ(drains.size(), 2U);
  EXPECT_EQ(drains[0].node, "n1");
  EXPECT_EQ(drains[0].reason, "nexapod: job 7");
  EXPECT_EQ(drains[1].reason, "");
  EXPECT_TRUE(gateway_.take_drains().empty());
}

/// What is told of a job that has ended on its node.
std::string ended_text(const std::string& how) {
  return R"({"job":{"key":"1.1.0","id":1,"state":"ended","node":"n1","how":")" + how +
         R"(","exit_status":0,"signal":0}})";
}

TEST_F(GatewayTest, TellsThatANodeHasCancelledAJobOnceThatShows) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(seconds(1));
  slurm_.run(1);
  slurm_.end(1, JobEnding::cancelling);
  EXPECT_EQ(pass(seconds(100)), (Lines{running_1, ended_text("cancelling")}));
  slurm_.jobs.at(1).ending = JobEnding::launch_failed;
  EXPECT_EQ(pass(seconds(100)), Lines{ended_text("launch_failed")});
  slurm_.jobs.clear();
  EXPECT_EQ(pass(seconds(100)), Lines{});
}

TEST_F(GatewayTest, TellsThatAJobIsGoneBeforeItShowedWhoHasCancelledIt) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(seconds(1));
  slurm_.run(1);
  slurm_.end(1, JobEnding::cancelling);
  pass(seconds(5));
  slurm_.jobs.clear();
  EXPECT_EQ(pass(seconds(100)), Lines{ended_text("vanished")});
}

TEST_F(GatewayTest, EndsTheSecondJobOfAReplica) {
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  pass(seconds(1));
  slurm_.jobs[7] = FakeSlurm::make(attempt_of(1, 1, 0), 7);
  EXPECT_EQ(pass(seconds(5)), Lines{});
  EXPECT_EQ(slurm_.jobs.at(1).state, JobState::pending);
  EXPECT_EQ(slurm_.jobs.count(7), 0U);
}

/// A controller that loses requests, answers and what it has not saved, at random instants.
TEST_F(GatewayTest, RunsEachReplicaOnceWhateverTheControllerLoses) {
  std::mt19937 random(7);
  const auto chance = [&](unsigned percent) { return random() % 100 < percent; };
  auto saved = slurm_.jobs;
  std::uint32_t saved_id = slurm_.next_id;
  std::map<std::string, std::vector<std::string>> told;
  std::uint32_t submitted = 0;
  for (int round = 0; round < 1000; ++round) {
    if (round < 500) gateway_.take(submit_text(std::to_string(++submitted) + ".1.0"));
    slurm_.answers = chance(90);
    slurm_.loses_answers = chance(10);
    slurm_.loses_requests = slurm_.loses_answers && chance(50);
    for (auto& [id, job] : slurm_.jobs) {
      if (job.state == JobState::running && chance(20)) slurm_.end(id, JobEnding::completed);
      if (job.state == JobState::pending && chance(20)) slurm_.run(id);
    }
    if (chance(20)) saved = slurm_.jobs, saved_id = slurm_.next_id;
    if (chance(2)) slurm_.jobs = saved, slurm_.next_id = saved_id;
    for (const std::string& line : pass(milliseconds(round < 900 ? 100 : 2000))) {
      const json document = json::parse(line);
      const std::string word = document.begin().key();
      const json& members = document.begin().value();
      if (word == "known") continue;
      told[members["key"]].push_back(word == "job" ? members["state"].get<std::string>() : word);
    }
  }
  EXPECT_EQ(told.size(), submitted);
  for (const auto& [key, words] : told) {
    const bool is_refused = words == std::vector<std::string>{"refused"};
    EXPECT_TRUE(words.front() == "submitted" || is_refused) << key;
    EXPECT_TRUE(words.back() == "ended" || is_refused) << key;
    EXPECT_EQ(std::count(words.begin(), words.end(), "submitted"), is_refused ? 0 : 1) << key;
    EXPECT_EQ(std::count(words.begin(), words.end(), "ended"), is_refused ? 0 : 1) << key;
  }
  std::set<ReplicaAttempt> keys;
  for (const auto& [id, job] : slurm_.jobs) {
    EXPECT_TRUE(keys.insert(job.key).second) << to_text(job.key);
    EXPECT_NE(told[to_text(job.key)].front(), "refused");
  }
}

}  // namespace
}  // namespace nexa::slurm::gateway_test
