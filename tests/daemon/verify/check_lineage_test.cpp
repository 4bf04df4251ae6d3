#include "daemon/verify/check_lineage.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "protocol/file_mark.hpp"
#include "tests/base/scratch.hpp"

namespace nexa::daemon::check_lineage_test {
namespace {

using protocol::FileMark;
using validator::checks::Finding;
using validator::checks::Obstacle;

constexpr std::int64_t second_ns = 1'000'000'000;
constexpr std::int64_t verdict_s = 1'000'000;

FileMark file(const std::string& path, std::int64_t second, const std::string& digest = "") {
  return protocol::mark_of(path, 100, second * second_ns, digest);
}

class Lineage : public ::testing::Test {
 protected:
  core::JobId observe(protocol::UsedFiles files, Obstacle obstacle = Obstacle::none) {
    protocol::ObservedJob job;
    job.slurm_job = ++jobs_;
    job.token = std::to_string(jobs_);
    job.token.resize(32, 'a');
    job.family = jobs_;
    job.share_ppm = validator::checks::whole_ppm;
    job.nodes = {"n1"};
    job.obstacle = obstacle;
    job.files = std::move(files);
    apply(CheckObserved{job});
    return cluster_->checks().find(job.token)->id;
  }

  void report(core::JobId id, const std::string& node, const Finding& finding,
              protocol::UsedFiles files = {}) {
    const core::ReplicaAttempt key = cluster_->checks().find(id)->key();
    apply(CheckReplicaPlaced{key, {node}});
    apply(CheckReplicaEnded{
        key, {.finding = finding, .reason = "r", .result = {}, .files = std::move(files)}});
  }

  core::JobId confirm(core::JobId id) {
    report(id, "n2", {.has_run = true, .matches_job = true});
    return id;
  }

  core::JobId outvote(core::JobId id, protocol::UsedFiles shown_by_replica = {}) {
    report(id, "n2", {.has_run = true}, std::move(shown_by_replica));
    report(id, "n3", {.has_run = true, .matches_first = true});
    report(id, "n1", {.has_run = true, .matches_job = true});
    report(id, "n1", {});  // the notice
    return id;
  }

  /// The Slurm job, negated if its check is pending; zero if there is none.
  std::int64_t source_of(core::JobId id) {
    CheckLineage lineage(*cluster_, *history_);
    const CheckRecord* const source = lineage.doubtful_source(*cluster_->checks().find(id));
    if (source == nullptr) return 0;
    return std::int64_t{source->job.slurm_job} * (lineage.is_outvoted(*source) ? 1 : -1);
  }
  std::int64_t source_of_reader(const FileMark& input) {
    return source_of(observe({.read = {input}}));
  }

  void apply(const ClusterFact& fact) {
    ASSERT_TRUE(cluster_->apply(fact, core::at_seconds(verdict_s)));
  }

  base::testing::Scratch scratch_;
  std::unique_ptr<HistoryFile> history_ =
      HistoryFile::open(scratch_.file("history.db"), false, 0).value();
  std::unique_ptr<Cluster> cluster_ =
      Cluster::found({.setup = {.file = "name: test.example/main\nnodes:\n"
                                        "  - {name: 'n[1-3]', tier: cpu, owner: 'lab-[1-3]', "
                                        "cores: 4, memory: 2 GiB, stake: 10}"},
                      .secret = {}},
                     core::at_seconds(verdict_s), nullptr, history_.get())
          .value();
  std::uint32_t jobs_ = 0;
};

TEST_F(Lineage, AVerdictReachesLaterStepsInWhateverOrderTheyAreReported) {
  const auto last = confirm(observe({.read = {file("/b", 20)}}));
  confirm(observe({.read = {file("/a", 10)}, .written = {file("/b", 20)}}));
  EXPECT_EQ(source_of(last), 0);
  const auto first = observe({.written = {file("/a", 10)}});
  EXPECT_EQ(source_of(last), -3);
  outvote(first);
  EXPECT_EQ(source_of(last), 3);
}

TEST_F(Lineage, AFileIsKnownByItsPathSizeAndContent) {
  outvote(observe({.written = {file("/a", 10, "aa")}}));
  EXPECT_EQ(source_of_reader(file("/a", 2 * verdict_s, "aa")), 1) << "touched";
  EXPECT_EQ(source_of_reader(file("/a", 11, "bb")), 0) << "replaced";
  EXPECT_EQ(source_of_reader(file("/a", 9)), 0) << "an earlier version";
  EXPECT_EQ(source_of_reader(file("/b", 10, "aa")), 0);
  EXPECT_EQ(source_of_reader(protocol::mark_of("/a", 99, 10 * second_ns)), 0);
}

TEST_F(Lineage, AnInputWithoutADigestIsAnotherVersionOnlyAfterTheVerdict) {
  outvote(observe({.written = {file("/a", 10, "aa")}}));
  EXPECT_EQ(source_of_reader(file("/a", 11)), 1);
  EXPECT_EQ(source_of_reader(file("/a", verdict_s + 1)), 0);
}

TEST_F(Lineage, RunningTheJobAgainClearsOnlyWhatDidNotUseAWrongFile) {
  outvote(observe({.written = {file("/a", 10, "aa"), file("/index", 10, "11")}}));
  const auto of_wrong = observe({.read = {file("/a", 10, "aa")}});
  const auto of_right = observe({.read = {file("/index", 10, "11")}});
  EXPECT_EQ(source_of(of_right), 1);
  confirm(observe({.written = {file("/a", 30, "bb"), file("/index", 30, "11")}}));
  EXPECT_EQ(source_of(of_wrong), 1);
  EXPECT_EQ(source_of(of_right), 0);
  EXPECT_EQ(source_of_reader(file("/a", 30)), 0);
}

TEST_F(Lineage, AJobThatWritesAWrongFileBackDoesNotClearIt) {
  outvote(observe({.written = {file("/a", 10, "aa")}}));
  confirm(observe({.read = {file("/a", 10, "aa")}, .written = {file("/a", 20, "aa")}}));
  EXPECT_EQ(source_of_reader(file("/a", 20, "aa")), 1);
}

TEST_F(Lineage, AReplicaAddsTheFilesThatNoNodeHasObserved) {
  outvote(observe({}), {.written = {file("/a", 10)}});
  EXPECT_EQ(source_of_reader(file("/a", 10)), 1);
}

TEST_F(Lineage, ARepeatCanRefuteAConfirmedSource) {
  const auto first = confirm(observe({.written = {file("/a", 10)}}));
  const auto second = confirm(observe({.read = {file("/a", 10)}}));
  apply(CheckRepeatAsked{first, 1, {"n2"}, "alice"});
  EXPECT_EQ(source_of(second), 0);
  const core::JobId repeat = cluster_->checks().records().rbegin()->first;
  report(repeat, "n2", {.has_run = true});
  report(repeat, "n3", {.has_run = true, .matches_first = true});
  EXPECT_EQ(source_of(second), 1);
}

TEST_F(Lineage, AChainOfSegmentsIsFollowedThroughTheHistory) {
  outvote(observe({.written = {file("/checkpoint", 1)}}));
  core::JobId last;
  for (std::int64_t segment = 2; segment <= 1200; ++segment) {
    last = observe(
        {.read = {file("/checkpoint", segment - 1)}, .written = {file("/checkpoint", segment)}},
        Obstacle::not_kept);
  }
  apply(Compacted{});
  ASSERT_TRUE(history_->keys().begin_commit(1, 0).value()->write());
  history_->keys().end_commit(true);
  EXPECT_EQ(source_of(last), 1);
  const std::size_t versions = history_->versions_of(file("/checkpoint", 0).name).size();
  ASSERT_GT(versions, 100U);
  apply(RecordsExpired{{}, {history_->checks_of(50).at(0).id}});
  EXPECT_EQ(history_->versions_of(file("/checkpoint", 0).name).size(), versions - 1);
}

}  // namespace
}  // namespace nexa::daemon::check_lineage_test
