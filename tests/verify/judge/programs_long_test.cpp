#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <ctime>
#include <filesystem>

#include "base/os/read_file.hpp"
#include "tests/paths.hpp"
#include "tests/verify/judge/local_check.hpp"

namespace nexa::verify::judge::testing {
namespace {

TEST(Programs, QuickOnesAreConfirmedButNoChangeInTheirResults) {
  if (!std::filesystem::exists("/usr/bin/xtb")) GTEST_SKIP() << "needs packaging/setup.sh ci";
  check_programs("quick", 2, 60);
}

TEST(Programs, SlowOnesAreConfirmedButNoChangeInTheirResults) {
  if (!std::filesystem::exists("/usr/bin/pw.x"))
    GTEST_SKIP() << "needs packaging/setup.sh programs";
  check_programs("slow", 2, 60);
}

TEST(Programs, SlowLammpsHasOneOutcomeIn16RunsAlsoAcrossMidnight) {
  if (!std::filesystem::exists("/usr/bin/lmp")) GTEST_SKIP() << "needs packaging/setup.sh programs";
  const std::string script =
      *base::read_file(test_paths::source_dir() + "/tests/data/programs/slow/lammps.sh", 9999);
  LocalCheck lab;
  for (int run = 0; run < 16; ++run) {
    const std::time_t midnight = std::time(nullptr) + (run % 4 == 0 ? 2 : 3600);
    const std::string zone =
        fmt::format("LAB+{}:{}:{}", midnight / 3600 % 24, midnight / 60 % 60, midnight % 60);
    ::setenv("TZ", zone.c_str(), 1);
    const char* const pause = run % 4 == 0 ? "[ $SLURMD_NODENAME != node0 ] || sleep 2\n" : "";
    EXPECT_EQ(lab.check("date; date +%F\n" + (pause + script)), "confirmed") << lab.report();
  }
  ::unsetenv("TZ");
}

}  // namespace
}  // namespace nexa::verify::judge::testing
