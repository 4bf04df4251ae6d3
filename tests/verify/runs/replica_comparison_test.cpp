#include "verify/runs/replica_comparison.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "tests/base/scratch.hpp"

namespace nexa::verify::runs::replica_comparison_test {
namespace {

using Texts = std::vector<std::string>;

class TieBreak : public ::testing::Test {
 protected:
  /// `agree`, or whom the third run supports. The log has the empty name.
  std::string outcome(const std::map<std::string, Texts>& files) {
    std::vector<ReplicaRun> runs(files.begin()->second.size());
    for (std::size_t i = 0; i < runs.size(); ++i) {
      runs[i] = {{.mode = i == judge::witness ? judge::Mode::distort : judge::Mode::record,
                  .begin_s = starts_[i],
                  .end_s = starts_[i],
                  .log = files.contains("") ? files.at("")[i] : ""},
                 scratch_.file(std::to_string(++directories_))};
      std::filesystem::create_directories(runs[i].summary + "/.nexapod");
      for (const auto& [name, texts] : files)
        std::ofstream(runs[i].summary + '/' + name) << texts[i];
    }
    found_ = judge_replicas(runs, rules_).value();
    if (found_.difference.empty()) return "agree";
    if (runs.size() == 2) return "none";
    return found_.is_supported(0) ? "first" : found_.is_supported(1) ? "second" : "none";
  }
  std::string beside_a_file(const Texts& logs) {
    return outcome({{"", logs}, {"r", Texts(logs.size(), "42\n")}});
  }

  /// Whom the third run supports if `wrong` is the first replica, and if it is the second.
  std::string in_both_orders(const std::string& wrong, const std::string& right,
                             const std::string& third) {
    const std::string first = beside_a_file({wrong, right, third});
    return first + ' ' + beside_a_file({right, wrong, third});
  }

  base::testing::Scratch scratch_;
  int directories_ = 0;
  std::vector<int> starts_{0, 0, 0};
  ReplicaRules rules_{scratch_.path(), {{.path = "."}}, 1000};
  ReplicaJudgement found_;
};

TEST_F(TieBreak, TheOrderOfPrintedLinesDoesNotCountButTheirNumberDoes) {
  EXPECT_EQ(beside_a_file({"x\ny\n", "y\nx\n"}), "agree");
  EXPECT_EQ(outcome({{"r", {"x\ny\n", "y\nx\n"}}}), "none");
  EXPECT_EQ(beside_a_file({"x\nx\n", "x\n", "x\n"}), "second");
}

TEST_F(TieBreak, ListsLinesThatDifferInEveryReplica) {
  EXPECT_EQ(beside_a_file({"dir Q1\n", "dir Z2\n", "dir Wm\n"}), "agree");
  EXPECT_EQ(beside_a_file({"seed 11\ndir Qx\n", "seed 12\ndir Zk\n", "seed 13\ndir Wm\n"}),
            "agree");
  ASSERT_EQ(found_.parts.at(0).excuses.size(), 2U);
  EXPECT_EQ(found_.parts[0].excuses[1].cause, judge::Cause::varies);
  EXPECT_EQ(found_.parts[0].excuses[1].text, "seed 11");
  EXPECT_TRUE(found_.lessons.empty());
  rules_.is_witness_independent = false;
  EXPECT_EQ(beside_a_file({"seed 11\n", "seed 12\n", "seed 13\n"}), "none");
}

TEST_F(TieBreak, SuchLinesDoNotHideAWrongResult) {
  EXPECT_EQ(beside_a_file({"seed 1\nenergy 6\n", "seed 2\nenergy 5\n", "seed 3\nenergy 5\n"}),
            "second");
  EXPECT_EQ(beside_a_file({"111\n5\n", "222\n6\n", "333\n5\n"}), "first");
  EXPECT_EQ(beside_a_file({"Qx\nconverged\n", "Zk\ndiverged\n", "Wm\nconverged\n"}), "first");
}

TEST_F(TieBreak, RoundingDoesNotHideAWrongResult) {
  const std::string third = "-5.250000000000003\n";
  EXPECT_EQ(beside_a_file({"-5.250000000000001\n", "-5.250000000000002\n", third}), "agree");
  EXPECT_EQ(in_both_orders("-5.350000000000001\n", "-5.250000000000002\n", third), "second first");
  EXPECT_EQ(in_both_orders("-9.250000000000002\n", "-5.250000000000001\n", third), "second first");
  rules_.outputs[0].comparator = "absrel:rtol=1e-2";
  EXPECT_EQ(beside_a_file({"1.001\n", "3.002\n", "1.003\n"}), "first");
}

TEST_F(TieBreak, OutvotesNoReplicaThatIsWithinItsOwnNoise) {
  EXPECT_EQ(in_both_orders("19976.5256\n", "19973.571\n", "19973.3861\n"), "none none");
  EXPECT_EQ(in_both_orders("0.731215\n", "0.731201\n", "0.731199\n"), "none none");
  EXPECT_EQ(in_both_orders("0.791215\n", "0.731201\n", "0.731199\n"), "second first");
  EXPECT_EQ(in_both_orders("0.731205\n", "0.731201\n", "0.731199\n"), "agree agree");
  EXPECT_EQ(in_both_orders("e 0.512301\ne 0.731215\n", "e 0.512302\ne 0.731201\n",
                           "e 0.512303\ne 0.731199\n"),
            "none none");
}

/// The line `step N VALUE` for each number from `first` to `last`.
std::string steps(const std::string& value, int last, int first = 1) {
  std::string text;
  for (int step = first; step <= last; ++step)
    text += "step " + std::to_string(step) + ' ' + value + '\n';
  return text;
}

TEST_F(TieBreak, ThatEndsATableEarlyExcusesNoneOfItsRows) {
  const std::string right = "0.1234561";
  for (const int rows : {20, 18, 22}) {
    const std::string wrong = steps("0.1934567", rows);
    EXPECT_EQ(in_both_orders(wrong, steps(right, 20), steps(right, 3)), "none none");
    EXPECT_EQ(in_both_orders(wrong, steps(right, 20), steps(right, 2) + "step 3 0.1201234\n"),
              "none none");
  }
}

/// Lines of `steps` up to `last`, whose value is `offset` more than their number.
std::string rising_steps(int offset, int last, int stride = 1) {
  std::string text;
  for (int step = stride; step <= last; step += stride)
    text += steps(std::to_string(offset + step), step, step);
  return text;
}

TEST_F(TieBreak, ThatContinuesATableExcusesNoneOfItsRows) {
  const std::string wrong = rising_steps(50, 6);
  const std::string right = rising_steps(10, 6);
  for (const int rows : {7, 9, 12})
    EXPECT_EQ(in_both_orders(wrong, right, rising_steps(10, rows)), "none none") << rows;
  // More than twice as many are progress lines, whose number does not count.
  EXPECT_EQ(in_both_orders(wrong, right, rising_steps(10, 30)), "second first");
}

TEST_F(TieBreak, ThatPrintsProgressMoreOftenExcusesNoWrongValues) {
  const std::string right = rising_steps(10, 30, 5);
  const std::string third = rising_steps(10, 30);
  EXPECT_EQ(in_both_orders(rising_steps(50, 30, 5), right, third), "second first");
  EXPECT_EQ(in_both_orders(rising_steps(10, 30, 6), right, third), "agree agree");
}

TEST_F(TieBreak, PairsTheStepsOfReplicasThatEndATableDifferently) {
  const auto timed = [](const std::string& seconds, int rows, int wrong_step = 0) {
    std::string text;
    for (int step = 1; step <= rows; ++step) {
      const int value = 1000 + step + (step == wrong_step ? 70 : 0);
      text += steps(std::to_string(value) + ".125 in " + seconds + " s", step, step);
    }
    return text;
  };
  const std::string right = timed("1.13", 6);
  EXPECT_EQ(in_both_orders(timed("1.02", 5, 3), right, timed("5.27", 30)), "second first");
  EXPECT_EQ(in_both_orders(timed("1.02", 7, 3), right, timed("5.27", 8)), "none none");
  EXPECT_EQ(in_both_orders(timed("1.02", 7), right, timed("5.27", 8)), "agree agree");
  // The other two runs have the row that this replica has lost.
  EXPECT_EQ(in_both_orders(timed("1.02", 5), right, timed("5.27", 6)), "none none");
}

TEST_F(TieBreak, ComparesTheLastOfNumberedProgressLines) {
  const auto progress = [](int offset, int rows, const std::string& result) {
    return rising_steps(offset, rows - 1) + steps(result, rows, rows);
  };
  const std::string right = progress(2000, 6, "5250");
  const std::string third = progress(3000, 20, "5250");
  EXPECT_EQ(in_both_orders(progress(1000, 5, "9990"), right, third), "second first");
  EXPECT_EQ(outcome({{"r", {progress(1000, 5, "5250"), right, third}}}), "agree");
}

TEST_F(TieBreak, AcceptsNumberedLinesThatATimerPrints) {
  for (const int rows : {7, 9, 12, 30}) {
    EXPECT_EQ(in_both_orders(steps("waiting", 5), steps("waiting", 6), steps("waiting", rows)),
              "agree agree")
        << rows;
  }
}

TEST_F(TieBreak, ARandomRowDoesNotHideAWrongTable) {
  const std::string wrong = steps("0.1934567", 9) + "step 10 0.7712345\n";
  const std::string right = steps("0.1234561", 9) + "step 10 0.8856789\n";
  const std::string third = steps("0.1234561", 9) + "step 10 0.6690123\n";
  EXPECT_EQ(in_both_orders(wrong, right, third), "second first");
  ASSERT_EQ(found_.parts.at(0).excuses.size(), 1U);
  EXPECT_EQ(found_.parts[0].excuses[0].line, 10U);
  EXPECT_EQ(found_.parts[0].excuses[0].count, 1U);
}

TEST_F(TieBreak, ListsARandomTableWhoseRowsAgreeByChance) {
  const std::string first = steps("0.71", 9);
  const std::string second = steps("0.72", 9);
  // With few of one replica's rows, and with rows of both.
  for (const std::string& third :
       {steps("0.71", 2) + steps("0.73", 9, 3), steps("0.71", 6) + steps("0.72", 9, 7),
        steps("0.73", 4), steps("0.73", 12)})
    EXPECT_EQ(in_both_orders(first, second, third), "agree agree") << third;
}

TEST_F(TieBreak, AJobNeedsAnotherResult) {
  EXPECT_EQ(outcome({{"", Texts(3, "done\n")}, {"r", {"17\n", "23\n", "99\n"}}}), "none");
  EXPECT_EQ(outcome({{"r", {"n 1000\npi 3.141\n", "n 1000\npi 3.139\n", "n 1000\npi 3.15\n"}}}),
            "none");
  EXPECT_EQ(outcome({{"r", {"1 10\n2 90\n", "1 20\n2 80\n", "1 70\n2 30\n"}}}), "none");
}

TEST_F(TieBreak, AConstantOfTheScriptIsNoOtherResult) {
  const std::map<std::string, Texts> files{{"r", {"17\n", "23\n", "19\n"}},
                                           {"s", Texts(3, "done\n")}};
  EXPECT_EQ(outcome(files), "agree");
  EXPECT_TRUE(found_.is_partial);
  rules_.script = "echo done > s";
  EXPECT_EQ(outcome(files), "none");
}

TEST_F(TieBreak, ARandomResultBesideATimingIsNoTiming) {
  EXPECT_EQ(outcome({{"r", {"9 3.141 1.1 s\n", "9 3.139 1.2 s\n", "9 3.150 4.9 s\n"}}}), "none");
}

TEST_F(TieBreak, AcceptsTheLogOfAProgramThatKeepsTheRealClock) {
  const Texts logs{"e 5.25\n1.23 s\n", "e 5.25\n1.31 s\n", "e 5.25\n1.27 s\n"};
  EXPECT_EQ(outcome({{"", logs}, {"stdout.txt", logs}}), "agree");
}

TEST_F(TieBreak, AProcessIdOrNoiseDoesNotHideAWrongResult) {
  EXPECT_EQ(beside_a_file({"[411] n 18\n", "[425] n 17\n", "[439] n 17\n"}), "second");
  EXPECT_EQ(beside_a_file({"[411] n 17\n", "[425] n 18\n", "[439] n 17\n"}), "first");
  EXPECT_EQ(beside_a_file({"1.2945678983\n", "1.2345678892\n", "1.2345678123\n"}), "none");
}

TEST_F(TieBreak, AShortNumberBesideTimingsMayAgreeByChance) {
  EXPECT_EQ(beside_a_file({"0.023*0.39\n", "0.026*0.27\n", "1.526*0.27\n"}), "second");
  EXPECT_TRUE(found_.may_be_chance);
  EXPECT_EQ(beside_a_file({"0.023 5139\n", "0.026 5127\n", "1.526 5127\n"}), "second");
  EXPECT_FALSE(found_.may_be_chance);
}

TEST_F(TieBreak, TheLastProgressLineIsAResult) {
  const std::string many = "at 1 e 9\nat 2 e 8\nat 3 e 7\nat 4 e 6\nat 9 e 17\n";
  EXPECT_EQ(beside_a_file({"at 2 e 8\nat 9 e 17\n", "at 3 e 7\nat 9 e 17\n", many}), "agree");
  EXPECT_NE(beside_a_file({"at 2 e 8\nat 9 e 17\n", "at 3 e 7\nat 9 e 18\n", many}), "agree");
  EXPECT_NE(beside_a_file({"at 2 e 8\nat 9 e 18\n", "at 3 e 7\nat 9 e 17\n", many}), "agree");
  EXPECT_EQ(beside_a_file({"at 9 e 17\n", "at 3 e 7\n", many}), "agree");
  EXPECT_EQ(beside_a_file({"at 3 e 7\n", "at 9 e 17\n", many}), "agree");
}

TEST_F(TieBreak, ThatStartsMuchLaterExcusesTimesInABinaryFile) {
  const auto files = [](const std::string& second) {
    return Texts{std::string(1, '\0') + "at 3:00", '\0' + second,
                 std::string(1, '\0') + "at 11:03"};
  };
  starts_ = {3 * 3600, 3 * 3600 + 1200, 3 * 3600 + 2400};
  EXPECT_EQ(outcome({{"index", files("at 3:20")}, {"r", Texts(3, "42\n")}}), "agree");
  EXPECT_NE(outcome({{"index", files("at 5:20")}, {"r", Texts(3, "42\n")}}), "agree");
}

TEST_F(TieBreak, VotesForNoValueThatOnlyAnExcuseGivesIt) {
  const std::string right = "at 1 e 893\nat 4 e 863\nat 9 e 17\n";
  const std::string wrong = "at 1 e 793\nat 4 e 863\nat 9 e 17\n";
  const std::string many =
      "at 2 e 8\nat 3 e 7\nat 4 e 863\nat 5 e 5\nat 6 e 4\nat 7 e 3\nat 9 e 17\n";
  EXPECT_EQ(outcome({{"r", {right, wrong, many}}, {"s", Texts(3, "42\n")}}), "none");
  EXPECT_EQ(outcome({{"r", {wrong, right, many}}, {"s", Texts(3, "42\n")}}), "none");
  // With its own value for the disputed step, it has a vote.
  const std::string all = "at 1 e 893\n" + many;
  EXPECT_EQ(outcome({{"r", {right, wrong, all}}, {"s", Texts(3, "42\n")}}), "first");
  EXPECT_EQ(outcome({{"r", {wrong, right, all}}, {"s", Texts(3, "42\n")}}), "second");
}

TEST_F(TieBreak, ThatMeetsADeadlineExcusesNoResultAfterIt) {
  EXPECT_EQ(beside_a_file({"objective 1124\n", "objective 1125\n", "stopped on time\n"}), "none");
}

TEST_F(TieBreak, ExcusesNoDigest) {
  Texts lists;
  for (const std::string digest : {"1", "2", "9"})
    lists.push_back("a: 9 bytes, sha256 " + digest + '\n');
  EXPECT_EQ(outcome({{".nexapod/digests", lists}, {"r", Texts(3, "42\n")}}), "none");
  EXPECT_EQ(found_.difference, "a: different digests");
}

TEST_F(TieBreak, IsRememberedOnlyForTheTiming) {
  EXPECT_EQ(beside_a_file({"e 5 in 1.1 s\n", "e 5 in 1.2 s\n", "e 5 in 4.9 s\n"}), "agree");
  rules_.remembered = found_.lessons;
  EXPECT_EQ(beside_a_file({"e 7 in 2.1 s\n", "e 7 in 1.7 s\n"}), "agree");
  EXPECT_EQ(beside_a_file({"e 7 in 2.1 s\n", "e 8 in 1.7 s\n"}), "none");
}

TEST_F(TieBreak, AlignsLogsThatAreCutAtDifferentLines) {
  for (const std::string energy : {"5", "6"}) {
    Texts logs;
    for (const char* seconds : {"1", "10", "100"}) {
      std::string text;
      for (int i = 0; i < 200; ++i)
        text += "step " + std::to_string(i) + " took " + seconds + " s\n";
      text += "energy " + (logs.empty() ? energy : "5") + '\n';
      logs.push_back(text.erase(500, text.size() - 1000));
    }
    EXPECT_EQ(beside_a_file(logs), energy == "5" ? "agree" : "second");
  }
}

}  // namespace
}  // namespace nexa::verify::runs::replica_comparison_test
