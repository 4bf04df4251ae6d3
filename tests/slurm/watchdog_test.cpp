// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/scheduling/watchdog.hpp"

#include <gtest/gtest.h>

#include <future>

namespace nexa::slurm::scheduling::watchdog_test {
namespace {

TEST(Watchdog, BarksWhenWorkDoesNotEnd) {
  std::promise<void> barked;
  Watchdog watchdog(std::chrono::milliseconds(1), [&] { barked.set_value(); });
  watchdog.work_begins();
  barked.get_future().wait();
  watchdog.work_ends();
  watchdog.work_begins();  // once is enough: a second value would end the test
}

TEST(Watchdog, IsQuietWhileWorkEnds) {
  bool has_barked = false;
  {
    Watchdog watchdog(std::chrono::hours(1), [&] { has_barked = true; });
    for (int i = 0; i < 100; ++i) {
      watchdog.work_begins();
      watchdog.work_ends();
    }
  }
  EXPECT_FALSE(has_barked);
}

}  // namespace
}  // namespace nexa::slurm::scheduling::watchdog_test
