// SPDX-License-Identifier: GPL-2.0-or-later
#include "tests/slurm/attempt_of.hpp"
#include "tests/slurm/fake_slurm.hpp"

namespace nexa::slurm::locked_jobs_test {
namespace {

class LockedJobs : public GatewayTest {
 protected:
  void SetUp() override { pass(seconds(1)); }

  void release(std::uint32_t id) {
    slurm_.batch_jobs[id] = BatchState::deferred;
    gateway_.take(R"({"release":{"user":"alice","job":)" + std::to_string(id) + "}}");
  }

  /// Expects that a new replica is submitted, and a new job released, within `time`.
  void expect_progress(seconds time) {
    const std::uint32_t id = slurm_.next_id;
    gateway_.take(submit_text("99.1.0"));
    release(999);
    pass(time);
    EXPECT_TRUE(slurm_.jobs.contains(id));
    EXPECT_EQ(slurm_.batch_jobs.at(999), BatchState::waiting);
  }
};

TEST_F(LockedJobs, AReleaseBlocksNothingIsReportedOnceAndIsRetried) {
  slurm_.locked = {7};
  release(7);
  pass(seconds(600));
  expect_progress(seconds(15));
  const std::string notes = gateway_.take_notes();
  EXPECT_TRUE(notes.starts_with("cannot update job 7: DB index;")) << notes;
  EXPECT_EQ(std::count(notes.begin(), notes.end(), '\n'), 1);
  slurm_.locked.clear();
  pass(seconds(65));
  EXPECT_EQ(slurm_.batch_jobs.at(7), BatchState::waiting);
}

TEST_F(LockedJobs, ADuplicateBlocksNoCancellationAndIsCancelledLater) {
  for (const char* key : {"1.1.0", "2.1.0"}) gateway_.take(submit_text(key));
  pass(seconds(1));
  slurm_.jobs[7] = FakeSlurm::make(attempt_of(1, 1, 0), 7);
  slurm_.locked = {7};
  pass(seconds(600));
  gateway_.take(cancel_text("2.1.0"));
  expect_progress(seconds(15));
  EXPECT_EQ(slurm_.jobs.at(2).state, JobState::ended);
  EXPECT_TRUE(slurm_.jobs.contains(7));
  slurm_.locked.clear();
  pass(seconds(125));
  EXPECT_FALSE(slurm_.jobs.contains(7));
}

TEST_F(LockedJobs, OtherReplicasGetTheirPriorities) {
  gateway_.take(submit_text("1.1.0"));
  pass(seconds(1));
  slurm_.run(1);
  pass(seconds(1));
  slurm_.locked = {2};
  for (const char* key : {"1.2.0", "1.3.0"}) gateway_.take(submit_text(key));
  for (int round = 0; round < 10; ++round) {
    gateway_.take(R"({"prefer":{"key":"1.2.0","site_factor":5}})");
    gateway_.take(R"({"prefer":{"key":"1.3.0","site_factor":5}})");
    pass(seconds(60));
  }
  EXPECT_EQ(slurm_.jobs.at(3).priority, 1001U);
  EXPECT_EQ(slurm_.jobs.at(3).site_factor, 5U);
  slurm_.locked.clear();
  pass(seconds(125));
  EXPECT_EQ(slurm_.jobs.at(2).priority, 1001U);
}

TEST_F(LockedJobs, OlderJobsGoFirstAgainAfterALockedJobHasEnded) {
  slurm_.locked = {7};
  release(7);
  pass(seconds(60));
  slurm_.batch_jobs[7] = BatchState::ended;
  pass(seconds(7200));
  release(8);
  release(9);
  pass(seconds(5));
  EXPECT_EQ(slurm_.released, (std::vector<std::uint32_t>{8, 9}));
}

TEST_F(LockedJobs, ManyDelayNewJobsNoMoreThanOne) {
  for (std::uint32_t id = 100; id < 150; ++id) {
    slurm_.locked.insert(id);
    release(id);
  }
  pass(seconds(1));
  gateway_.take(submit_text("1.1.0"));
  EXPECT_EQ(pass(seconds(6)), Lines{submitted_1});
  release(500);
  pass(seconds(15));
  EXPECT_EQ(slurm_.batch_jobs.at(500), BatchState::waiting);
  pass(seconds(3600));
  const int before = slurm_.locked_answers;
  pass(seconds(3600));
  EXPECT_LE(slurm_.locked_answers - before, 61);
  expect_progress(seconds(15));
}

}  // namespace
}  // namespace nexa::slurm::locked_jobs_test
