#include "verify/judge/dates.hpp"

#include <gtest/gtest.h>

#include "verify/judge/fields.hpp"

namespace nexa::verify::judge::dates_test {
namespace {

TEST(Dates, ATimeOfDayMayFollowADot) {
  constexpr std::int64_t eight_o_clock_s = 28'800;
  const judge::Run run{.begin_s = eight_o_clock_s, .end_s = eight_o_clock_s + 10};
  const Dates dates(run, {0});
  const auto is_own_time = [&](std::string_view text) {
    return dates.is_own_time({text, Form::time}, run);
  };
  for (const char* const time : {"08:00:05", "08:00:05.25", ".08:00:05", ".08:00:05.25"})
    EXPECT_TRUE(is_own_time(time)) << time;
  for (const char* const other : {".00:01", ".0:01.5", ".09:00:05"})
    EXPECT_FALSE(is_own_time(other)) << other;
}

}  // namespace
}  // namespace nexa::verify::judge::dates_test
