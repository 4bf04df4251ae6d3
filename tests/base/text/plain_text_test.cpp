#include "base/text/plain_text.hpp"

#include <gtest/gtest.h>

#include <string>

namespace nexa::base::plain_text_test {
namespace {

TEST(PlainText, ALineHasNothingThatATerminalExecutes) {
  EXPECT_EQ(plain_line("größe 日本語 a|b"), "größe 日本語 a|b");
  EXPECT_EQ(plain_line("a\033[2J\tb\r\nc\x7f"), "a?[2J?b??c?");
  EXPECT_EQ(plain_line(std::string("a\0b", 3)), "a?b");
  EXPECT_EQ(plain_line("\xc2\x9b"
                       "2J \x9b \xe2\x80"),
            "?2J ? ??");  // CSI in UTF-8 and Latin-1
  EXPECT_EQ(plain_line(std::string("\xe2\x80") + "\xaetxt.exe"), "?txt.exe");
}

TEST(PlainText, ALogKeepsItsLinesAndLosesItsColours) {
  EXPECT_EQ(plain_lines("\033[1;31merror\033[0m:\tx\r\n10%\r20%\n"), "error:\tx\r\n10%\n20%\n");
  EXPECT_EQ(plain_lines("\033]0;title\a\033[2J\033["), "?]0;title??[2J?[");
}

TEST(PlainText, ACellIsNeverAFormula) {
  for (const std::string formula :
       {"=2+3", "+A1", "-2+3", "@SUM(A1)", " =1", "\"=1\"", "=1", "--x"}) {
    EXPECT_EQ(plain_cell(formula), '\'' + formula);
  }
  EXPECT_EQ(plain_cell("\t=1"), "?=1");
  for (const std::string text : {"", " ", "-", "-1.500000", "+2", "a=1", "run-2"}) {
    EXPECT_EQ(plain_cell(text), text);
  }
}

}  // namespace
}  // namespace nexa::base::plain_text_test
