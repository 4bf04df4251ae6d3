#include "verify/judge/fields.hpp"

#include <gtest/gtest.h>

namespace nexa::verify::judge::fields_test {
namespace {

TEST(FieldSplitter, ATimeOfDayMayBePaddedWithBlanks) {
  const FieldSplitter splitter({});
  for (const char* const time : {"15:26:02", "15:26: 2", "15: 6:12", "5: 6: 2"}) {
    EXPECT_EQ(splitter.split(time).size(), 1U) << time;
    EXPECT_EQ(splitter.split(time)[0].form, Form::time) << time;
  }
  for (const char* const result : {"1: 5", "15:26: 2.5", "15:26: 25", "15:26:02: 5"})
    EXPECT_EQ(splitter.split(result).back().form, Form::number) << result;
}

}  // namespace
}  // namespace nexa::verify::judge::fields_test
