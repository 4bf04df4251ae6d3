#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <string>
#include <thread>

#include "base/tree/output_tree.hpp"
#include "tests/worker/replica_runner.hpp"
#include "worker/replica_fault.hpp"

namespace nexa::worker::executor_fault_test {
namespace {

namespace fs = std::filesystem;
using core::VirtualFault;
using testing::Executed;
using testing::ReplicaRunner;

/// Replicas of virtual nodes that were told to misbehave.
class ExecutorFault : public ::testing::Test {
 protected:
  void SetUp() override {
    const std::string reason = runner_.why_not();
    if (!reason.empty()) GTEST_SKIP() << reason;
  }

  [[nodiscard]] protocol::ReplicaTask task(VirtualFault fault, std::uint32_t replica = 1,
                                           const std::string& node = "node-1") const {
    protocol::ReplicaTask task = runner_.task("seq 100 > out", "out");
    task.invocation.replica = replica;
    task.node_name = node;
    task.misbehaviour.fault = fault;
    return task;
  }

  core::Digest result(const protocol::ReplicaTask& task) {
    return runner_.execute(task).reveal().result;
  }

  ReplicaRunner runner_;
};

TEST_F(ExecutorFault, WhoLiesSaysTheSameEachTimeAndNotWhatOthersSay) {
  const core::Digest honest = result(task(VirtualFault::none));
  const core::Digest lie = result(task(VirtualFault::lies, 1));
  EXPECT_NE(lie, honest);
  EXPECT_EQ(lie, result(task(VirtualFault::lies, 2)));
  EXPECT_NE(lie, result(task(VirtualFault::lies, 1, "node-2")));
}

TEST_F(ExecutorFault, ALieIsHashedAndSignedAsIfItWereTrue) {
  const Executed executed = runner_.execute(task(VirtualFault::lies));
  const auto tree = base::hash_tree(executed.folder + "/outputs", {"out"});
  ASSERT_TRUE(tree) << tree.error().message;
  EXPECT_EQ(executed.reveal().result, tree->digest);
}

TEST_F(ExecutorFault, WhoColludesAgreesWithTheGroup) {
  protocol::ReplicaTask one = task(VirtualFault::colludes, 1, "node-1");
  protocol::ReplicaTask two = task(VirtualFault::colludes, 2, "node-2");
  EXPECT_NE(result(one), result(task(VirtualFault::none)));
  EXPECT_EQ(result(one), result(two));
  two.misbehaviour.group = 1;
  EXPECT_NE(result(one), result(two));
}

TEST_F(ExecutorFault, AFlipIsOfOneBitAndAnotherEachTime) {
  const std::string honest = runner_.execute(task(VirtualFault::none)).text("outputs/out");
  const auto flipped_bits = [&](std::uint32_t replica) {
    const std::string text =
        runner_.execute(task(VirtualFault::flips, replica)).text("outputs/out");
    EXPECT_EQ(text.size(), honest.size());
    std::vector<std::size_t> bits;
    for (std::size_t i = 0; i < std::min(text.size(), honest.size()) * 8; ++i) {
      const auto change = static_cast<unsigned>(text[i / 8] ^ honest[i / 8]);
      if ((change >> (i % 8) & 1U) != 0) bits.push_back(i);
    }
    return bits;
  };
  const auto first = flipped_bits(1);
  ASSERT_EQ(first.size(), 1);
  EXPECT_EQ(first, flipped_bits(1));
  EXPECT_NE(first, flipped_bits(2));
}

TEST_F(ExecutorFault, EmptyFilesAndResultsWithoutFilesAreNoHindrance) {
  protocol::ReplicaTask empty = task(VirtualFault::lies);
  empty.script = "mkdir d; : > d/a; : > d/b";
  empty.outputs = {{.path = "d", .optional = false}};
  const Executed executed = runner_.execute(empty);
  EXPECT_EQ(executed.text("outputs/d/a").size(), 8);
  EXPECT_EQ(executed.text("outputs/d/b").size(), 0);
  protocol::ReplicaTask none = task(VirtualFault::lies);
  none.outputs.clear();
  EXPECT_EQ(result(none), base::digest_of({}));
}

TEST_F(ExecutorFault, TheDrawDependsOnJobReplicaAndNodeAndIsAsProbableAsAsked) {
  protocol::ReplicaTask each = task(VirtualFault::lies);
  each.misbehaviour.probability_ppm = 300'000;
  int affected = 0;
  constexpr int count = 2000;
  for (std::uint32_t i = 0; i < count; ++i) {
    each.invocation.replica = i;
    const bool is_affected = fault_of(each) == VirtualFault::lies;
    each.invocation.attempt = i + 1;
    EXPECT_EQ(is_affected, fault_of(each) == VirtualFault::lies);
    affected += is_affected ? 1 : 0;
  }
  // Three tenths of 2000 with a standard deviation of 20.5.
  EXPECT_GT(affected, 600 - 103);
  EXPECT_LT(affected, 600 + 103);
  each.misbehaviour.probability_ppm = 0;
  EXPECT_EQ(fault_of(each), VirtualFault::none);
}

TEST_F(ExecutorFault, WhoCrashesLeavesNothing) {
  const Executed executed = runner_.execute(task(VirtualFault::crashes));
  EXPECT_FALSE(executed.returned);
  EXPECT_FALSE(executed.has("commit.json"));
  EXPECT_FALSE(executed.has("failed.json"));
}

TEST_F(ExecutorFault, WhoIsSlowIsHonestAndCanBeCancelled) {
  protocol::ReplicaTask slow = task(VirtualFault::slow);
  slow.misbehaviour.delay = core::Duration{300'000};
  EXPECT_EQ(result(slow), result(task(VirtualFault::none)));
  slow.misbehaviour.delay = core::seconds(10'000);
  const std::string folder = runner_.prepare(slow);
  const pid_t child = runner_.start(folder);
  while (!fs::exists(folder + "/outputs/out")) {
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  ::kill(child, SIGTERM);
  EXPECT_EQ(ReplicaRunner::finish(child, folder).failure().how, protocol::FailedHow::cancelled);
}

TEST_F(ExecutorFault, WhoCopiesWaitsForTheOtherAndHandsInItsCommitment) {
  const std::string original = runner_.prepare(task(VirtualFault::none, 2, "node-2"));
  for (const std::string& name : {original, fs::path(original).filename().string()}) {
    protocol::ReplicaTask copy = task(VirtualFault::copies);
    copy.copy_from = name;
    const std::string folder = runner_.prepare(copy);
    const pid_t child = runner_.start(folder);
    if (!fs::exists(original + "/commit.json")) {
      EXPECT_TRUE(ReplicaRunner::finish(runner_.start(original), original).returned);
    }
    const Executed executed = ReplicaRunner::finish(child, folder);
    EXPECT_TRUE(executed.returned) << executed.error;
    EXPECT_EQ(executed.text("commit.json"), base::testing::bytes_of(original + "/commit.json"));
    EXPECT_EQ(executed.text("reveal.json"), base::testing::bytes_of(original + "/reveal.json"));
  }
}

TEST_F(ExecutorFault, WhoCannotCopyHasToBeHonest) {
  const core::Digest honest = result(task(VirtualFault::none));
  protocol::ReplicaTask failing = task(VirtualFault::none, 2);
  failing.script = "exit 1";
  protocol::ReplicaTask copy = task(VirtualFault::copies);
  copy.copy_from = runner_.execute(failing).folder;
  EXPECT_EQ(result(copy), honest);
  copy.copy_from = runner_.scratch().file("absent");
  EXPECT_EQ(result(copy), honest);
  copy.copy_from.clear();
  EXPECT_EQ(result(copy), honest);
}

TEST_F(ExecutorFault, WhoReplaysHandsInWhatItHasSignedBefore) {
  protocol::ReplicaTask replay = task(VirtualFault::replays, 2);
  const core::Digest honest = result(replay);
  protocol::ReplicaTask earlier = task(VirtualFault::none, 1);
  earlier.invocation.job = "6";
  const Executed before = runner_.execute(earlier);
  replay.copy_from = before.folder;
  const Executed executed = runner_.execute(replay);
  EXPECT_EQ(executed.text("reveal.json"), before.text("reveal.json"));
  EXPECT_EQ(executed.text("commit.json"), before.text("commit.json"));
  EXPECT_EQ(executed.reveal().result, honest);
}

}  // namespace
}  // namespace nexa::worker::executor_fault_test
