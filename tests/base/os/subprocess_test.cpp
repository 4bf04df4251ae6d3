#include "base/os/subprocess.hpp"

#include <gtest/gtest.h>
#include <signal.h>

namespace nexa::base::subprocess_test {
namespace {

TEST(Subprocess, ReportsTheExitStatusOfAProgram) {
  const auto child = Subprocess::spawn(
      {.arguments = {"sh", "-c", "test $PWD = /usr && exit 7"}, .directory = "/usr"});
  ASSERT_TRUE(child);
  EXPECT_EQ(child->wait(), 7);
  EXPECT_EQ(Subprocess::spawn({.arguments = {"no-such-program"}}).error().code,
            core::ErrorCode::not_found);
}

TEST(RunInChild, ExitsWithTheResultAndLeavesTheParentUnchanged) {
  int value = 1;
  const auto child = run_in_child("a test", [&value] { return value += 2; });
  ASSERT_TRUE(child);
  EXPECT_EQ(child->wait(), 3);
  EXPECT_EQ(value, 1);
}

TEST(RunInChild, ReportsASignalAsItsNegatedNumber) {
  const auto child = run_in_child("a test", [] { return ::pause(); });
  ASSERT_TRUE(child);
  EXPECT_FALSE(child->try_wait());
  child->signal(SIGKILL);
  EXPECT_EQ(child->wait(), -SIGKILL);
}

}  // namespace
}  // namespace nexa::base::subprocess_test
