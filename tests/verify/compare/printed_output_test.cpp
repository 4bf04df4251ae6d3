#include "verify/compare/printed_output.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace nexa::verify::compare::printed_output_test {
namespace {

/// A letter for each log; logs that agree have the same one.
std::string classes(const std::vector<std::string>& texts) {
  const PrintedMasks masks{.filter = {}, .hosts = {"n1", "n2", "gpu07"}, .now = 1'800'000'000};
  std::vector<PrintedLines> logs;
  for (const std::string& text : texts) logs.push_back(masked_lines(text, masks));
  logs = decisive_lines(logs);
  std::string letters;
  for (const PrintedLines& log : logs) {
    letters += static_cast<char>('a' + (std::find(logs.begin(), logs.end(), log) - logs.begin()));
  }
  return letters;
}

TEST(PrintedOutput, TimesDurationsAndHostsDoNotCount) {
  EXPECT_EQ(classes({"Tue Dec 29 05:40:57 UTC 2026\nhello from n1\nn[1-2]\nloss 0.5 (took 9.5 s)\n",
                     "Wed Dec 30 00:00:01 UTC 2026\nhello from gpu07\nn2,gpu07\n"
                     "loss 0.5 (took 11.25 s)\n"}),
            "aa");
}

TEST(PrintedOutput, TransferRatesDoNotCount) {
  EXPECT_EQ(classes({"620 100%    2.20MB/s\n", "620 100%  605.47kB/s\n"}), "aa");
}

TEST(PrintedOutput, TheMinutesOfSqueueDoNotCount) {
  EXPECT_EQ(classes({"job.sh RUNNING 9:59\n", "job.sh RUNNING 10:00\n"}), "aa");
  EXPECT_EQ(classes({"score 9:59\n", "score 10:00\n"}), "ab");
}

TEST(PrintedOutput, AResultBesideADurationCounts) {
  EXPECT_EQ(classes({"loss 0.5 (took 9.5 s)\n", "loss 0.6 (took 9.7 s)\n"}), "ab");
  EXPECT_EQ(classes({"mean waiting time: 0.48\n", "mean waiting time: 0.72\n"}), "ab");
  EXPECT_EQ(classes({"abc123\n", "abc124\n"}), "ab");
}

TEST(PrintedOutput, TheOrderOfLinesDoesNotCountButTheirNumberDoes) {
  EXPECT_EQ(classes({"x\ny\n", "y\nx\n"}), "aa");
  EXPECT_EQ(classes({"x\nx\n", "x\n", "x\n"}), "abb");
}

TEST(PrintedOutput, LinesThatDifferInEveryReplicaDoNotCount) {
  EXPECT_EQ(classes({"seed 1\ndir Qx\n", "seed 2\ndir Zk\n", "seed 3\ndir Wm\n"}), "aaa");
  EXPECT_EQ(classes({"dir Q1\n", "dir Z2\n", "dir Wm\n"}), "aaa");
}

TEST(PrintedOutput, SuchLinesDoNotHideAWrongResult) {
  EXPECT_EQ(classes({"seed 1\nenergy 6\n", "seed 2\nenergy 5\n", "seed 3\nenergy 5\n"}), "abb");
  EXPECT_EQ(classes({"111\n5\n", "222\n6\n", "333\n5\n"}), "aba");
  EXPECT_EQ(classes({"Qx\nconverged\n", "Zk\nconverged\n", "Wm\ndiverged\n"}), "aac");
}

TEST(PrintedOutput, LogsThatAreCutAtDifferentLinesStillAgree) {
  std::vector<std::string> texts;
  for (const char* seconds : {"1", "100", "1"}) {
    std::string text;
    for (int i = 0; i < 200; ++i) text += "step " + std::to_string(i) + " took " + seconds + " s\n";
    text += texts.size() == 2 ? "energy 6\n" : "energy 5\n";
    texts.push_back(text.erase(500, text.size() - 1000));
  }
  align_cut_logs(texts, 1000);
  EXPECT_EQ(classes(texts), "aac");
}

}  // namespace
}  // namespace nexa::verify::compare::printed_output_test
