// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/guard.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <vector>

namespace nexa::slurm::guard_test {
namespace {

std::vector<std::string>& messages() {
  static std::vector<std::string> all;
  return all;
}

void note(const char* function, const char* reason) {
  messages().push_back(std::string(function) + ": " + reason);
}

TEST(Guard, SwitchesAPluginOffAfterItsFirstMistake) {
  messages().clear();
  Guard guard(note);
  int runs = 0;
  guard.run("first", [&runs] { ++runs; });
  guard.run("second", [] { throw std::runtime_error("no such node"); });
  guard.run("first", [&runs] { ++runs; });
  guard.run("second", [] { throw 7; });
  EXPECT_EQ(runs, 1);
  EXPECT_EQ(messages(), (std::vector<std::string>{"second: no such node"}));
}

TEST(Guard, StopsWhatIsNoExceptionOfTheLibrary) {
  messages().clear();
  Guard guard(note);
  guard.run("odd", [] { throw 7; });
  EXPECT_EQ(messages(), (std::vector<std::string>{"odd: unknown exception"}));
}

TEST(Guard, FailsWhereATestWantsIt) {
  messages().clear();
  ASSERT_EQ(setenv("NEXAPOD_FAIL_IN", "second", 1), 0);
  Guard guard(note);
  ASSERT_EQ(unsetenv("NEXAPOD_FAIL_IN"), 0);
  int runs = 0;
  guard.run("first", [&runs] { ++runs; });
  guard.run("second", [&runs] { ++runs; });
  EXPECT_EQ(runs, 1);
  EXPECT_EQ(messages(), (std::vector<std::string>{"second: failure injected by NEXAPOD_FAIL_IN"}));
}

TEST(Guard, TimesCallsWhereABenchmarkWantsIt) {
  static std::vector<std::string> timed;
  const auto log_time = [](const char* function, std::chrono::nanoseconds time) {
    if (time.count() >= 0) timed.emplace_back(function);
  };
  Guard quiet(note, log_time);
  quiet.run("first", [] {});
  ASSERT_EQ(setenv("NEXAPOD_TIME_CALLS", "1", 1), 0);
  Guard guard(note, log_time);
  ASSERT_EQ(unsetenv("NEXAPOD_TIME_CALLS"), 0);
  guard.run("second", [] {});
  EXPECT_EQ(timed, (std::vector<std::string>{"second"}));
}

}  // namespace
}  // namespace nexa::slurm::guard_test
