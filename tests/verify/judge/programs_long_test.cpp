#include <gtest/gtest.h>

#include <filesystem>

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

}  // namespace
}  // namespace nexa::verify::judge::testing
