#include "base/text/shell.hpp"

#include <gtest/gtest.h>

#include <string>

#include "base/os/run_program.hpp"

namespace nexa::base::shell_test {
namespace {

TEST(ShellWord, LeavesAnOrdinaryPathUnquoted) {
  EXPECT_EQ(shell_word("../out/study-2_b.yaml"), "../out/study-2_b.yaml");
}

TEST(ShellWord, ReachesAProgramUnchanged) {
  for (const std::string text :
       {"", "my files/a.yaml", "it's", "$HOME", "`id`", "*", "~", "a;b", "a\nb", "a\\b", "\"é\""}) {
    const auto printed = run_program({.words = {"sh", "-c", "printf '<%s>' " + shell_word(text)},
                                      .folder = {},
                                      .longest = core::seconds(60)});
    ASSERT_TRUE(printed) << printed.error().message;
    EXPECT_EQ(*printed, '<' + text + '>');
  }
}

}  // namespace
}  // namespace nexa::base::shell_test
