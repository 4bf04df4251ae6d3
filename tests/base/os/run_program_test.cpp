#include "base/os/run_program.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <array>

namespace nexa::base::run_program_test {
namespace {

using core::ErrorCode;

ProgramRun shell(const std::string& script, core::Duration longest = core::seconds(60)) {
  return {.words = {"sh", "-c", script}, .folder = {}, .longest = longest, .cancel_fd = -1};
}

TEST(RunProgram, ReturnsWhatItPrints) {
  const auto said = run_program(shell("echo one; echo two >&2; echo three"));
  ASSERT_TRUE(said) << said.error().message;
  EXPECT_EQ(*said, "one\nthree");
}

TEST(RunProgram, WorksInTheFolder) {
  ProgramRun run = shell("pwd");
  run.folder = "/usr";
  EXPECT_EQ(run_program(run).value(), "/usr");
}

TEST(RunProgram, SaysTheLastLineOfWhatFailed) {
  const auto said = run_program(shell("echo first >&2; echo at last >&2; exit 3"));
  ASSERT_FALSE(said);
  EXPECT_EQ(said.error().code, ErrorCode::io);
  EXPECT_EQ(said.error().message, "'sh' failed: at last");
}

TEST(RunProgram, SaysThatThereIsNone) {
  ProgramRun run = shell("");
  run.words = {"no-such-program-of-nexapod"};
  const auto said = run_program(run);
  ASSERT_FALSE(said);
  EXPECT_EQ(said.error().code, ErrorCode::not_found);
}

TEST(RunProgram, KillsWhatTakesTooLongWithItsChildren) {
  const auto said = run_program(shell("sleep 600 & sleep 600", core::Duration{50'000}));
  ASSERT_FALSE(said);
  EXPECT_EQ(said.error().code, ErrorCode::limit_exceeded);
}

TEST(RunProgram, KillsWhatSaysTooMuch) {
  const auto said = run_program(shell("exec cat /dev/zero"));
  ASSERT_FALSE(said);
  EXPECT_EQ(said.error().code, ErrorCode::limit_exceeded);
}

TEST(RunProgram, StopsWhenItIsAskedTo) {
  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe(ends.data()), 0);
  ASSERT_EQ(::write(ends[1], "x", 1), 1);
  ProgramRun run = shell("sleep 600");
  run.cancel_fd = ends[0];
  const auto said = run_program(run);
  ASSERT_FALSE(said);
  EXPECT_EQ(said.error().message, "'sh' was stopped");
  ::close(ends[0]);
  ::close(ends[1]);
}

}  // namespace
}  // namespace nexa::base::run_program_test
