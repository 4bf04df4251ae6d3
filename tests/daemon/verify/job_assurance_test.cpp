#include "daemon/tasks/job_assurance.hpp"

#include <gtest/gtest.h>

#include "base/crypto/sha256.hpp"
#include "daemon/store/history_file.hpp"

namespace nexa::daemon::job_assurance_test {
namespace {

using core::AssuranceLevel;
using validator::ReplicaState;

/// Accepted, with so many equal results from different nodes and fault domains.
JobRecord accepted(std::uint8_t results) {
  JobRecord job;
  job.description.outputs.emplace_back().path = "out";
  job.decided = JobDecided{};
  job.decided->canonical = core::ReplicaId{1};
  for (std::uint8_t i = 1; i <= results; ++i) {
    ReplicaRecord& replica = job.replicas.emplace_back();
    replica.replica = core::ReplicaId{i};
    replica.node = core::NodeId{i};
    replica.digest = base::sha256("right");
    replica.verdict.state = ReplicaState::valid;
    replica.verdict.class_number = 1;
    replica.verdict.domain = i;
  }
  return job;
}

core::Assurance of(const JobRecord& job) {
  return assurance_of(job, job.canonical());
}

TEST(JobAssurance, CountsEachFaultDomainAndNodeOnce) {
  JobRecord job = accepted(4);
  EXPECT_EQ(of(job).compared_with, 3U);
  job.replicas[3].verdict.domain = 3;
  EXPECT_EQ(of(job).compared_with, 2U);
  job.replicas[1].other_nodes = {job.replicas[0].node};
  EXPECT_EQ(of(job).compared_with, 1U);
  job.replicas[0].verdict.domain = 3;
  EXPECT_EQ(of(job).level, AssuranceLevel::node_record);
}

TEST(JobAssurance, DoesNotVerifyALoneArbiter) {
  JobRecord job = accepted(2);
  job.decided->confirmed = job.replicas[0].verdict.trusted = true;
  job.replicas[1].digest = base::sha256("wrong");
  job.replicas[1].verdict.state = ReplicaState::invalid;
  EXPECT_EQ(of(job).level, AssuranceLevel::node_record);
  EXPECT_EQ(assurance_of(job, core::ReplicaId{2}).level, AssuranceLevel::unverified);
}

TEST(JobAssurance, IsLostToAnAuditThatDiffersAndDecidesNothing) {
  JobRecord job = accepted(2);
  job.replicas[1].verdict = {};
  EXPECT_EQ(of(job).level, AssuranceLevel::node_record);
  job.replicas[1].digest = base::sha256("other");
  EXPECT_EQ(of(job).level, AssuranceLevel::unverified);
}

TEST(JobAssurance, FollowsWhatTheJobExcludes) {
  JobRecord job = accepted(2);
  EXPECT_FALSE(of(job).partial);
  job.description.outputs.emplace_back().compare = false;
  EXPECT_TRUE(of(job).is_verified() && of(job).partial);
  job.description.outputs[0].compare = false;
  EXPECT_EQ(of(job).level, AssuranceLevel::unverified);
}

TEST(JobAssurance, IsUnverifiedForAFailedJob) {
  JobRecord job = accepted(2);
  job.decided->outcome = validator::Outcome::failed;
  EXPECT_EQ(assurance_of(job, core::ReplicaId{1}).level, AssuranceLevel::unverified);
}

TEST(ReplacedResults, AreFoundInTheHistoryByTheirUser) {
  const auto history = HistoryFile::start_again("never written", true);
  FinalJob job;
  job.record.id = core::JobId{17};
  job.record.user = "alice";
  job.record.revisions.emplace_back().time = core::at_seconds(5);
  history->put(job);
  EXPECT_TRUE(history->replaced_jobs("alice").empty());
  job.record.revisions[0].canonical_changed = true;
  history->put(job);
  EXPECT_EQ(history->replaced_jobs("alice").at(job.record.id), core::at_seconds(5));
  EXPECT_TRUE(history->replaced_jobs("ali").empty());
}

}  // namespace
}  // namespace nexa::daemon::job_assurance_test
