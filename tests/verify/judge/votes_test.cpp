// One table of runs, which checks and redundancy must judge alike.

#include <gtest/gtest.h>

#include <filesystem>
#include <format>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <random>

#include "formats/job/sbatch_outputs.hpp"
#include "isolation/observe/end_state.hpp"
#include "tests/base/scratch.hpp"
#include "verify/judge/lessons.hpp"
#include "verify/runs/replica_comparison.hpp"
#include "verify/runs/run_comparison.hpp"

namespace nexa::verify::judge::votes_test {
namespace {

/// Of the subject, the reference, the shifted run and the distorted one, which further runs repeat.
using Texts = std::vector<std::string>;
/// By the name of a file. `stdout` and `stderr` are the streams.
using Table = std::map<std::string, Texts>;

const std::string missing = "(missing)";
constexpr std::int64_t start_s = 1'800'025'000;

std::string word_for(const Judgement& judgement, const Conclusion& conclusion) {
  constexpr std::array words{"open", "confirmed", "partly", "outvoted", "varies", "no_result"};
  return words.at(static_cast<std::size_t>(conclusion.standing)) +
         std::string(judgement.votes().refuted.empty() ? "" : ", against the reference");
}

class RunTable : public ::testing::Test {
 protected:
  std::string verdict(const Table& table) {
    for (std::vector modes{Mode::record_job, Mode::record};;) {
      const auto checked = as_check(table, modes);
      const Conclusion conclusion = conclude(checked, modes, false);
      found_ = as_redundancy(table, modes);
      EXPECT_EQ(word_for(found_, found_.conclusion), word_for(checked, conclusion));
      EXPECT_EQ(found_.conclusion.next, conclusion.next);
      if (!conclusion.next) return word_for(checked, conclusion);
      modes.push_back(*conclusion.next);
    }
  }

  /// The same in a file and on each stream, beside a file that all runs have.
  std::string anywhere(const Texts& texts) {
    const std::string first = verdict({{"stdout", texts}, {"r", {"42\n"}}});
    for (const char* const name : {"stderr", "log"})
      EXPECT_EQ(verdict({{name, texts}, {"r", {"42\n"}}}), first) << name << ": " << texts[0];
    return first;
  }

  static const std::string& text_of(const Texts& texts, std::size_t run) {
    return texts[std::min(run, texts.size() - 1)];
  }

  runs::CheckJudgement as_check(const Table& table, std::span<const Mode> modes) {
    const runs::observe::BlobDirectory blobs(scratch_.path());
    runs::observe::JobTrace trace;
    trace.launch = {.user = {},
                    .directory = "/w",
                    .script = {},
                    .arguments = {},
                    .variables = {},
                    .input = {},
                    .output = "/w/out",
                    .errors = "/w/err",
                    .rules = outputs_};
    trace.result.log = trace.result.errors = "kept";
    trace.is_parallel = true;
    std::vector<runs::ComparedRun> all;
    for (const Mode mode : modes) {
      runs::observe::RunResult result{.files = {},
                                      .hosts = {hosts_.at(all.size())},
                                      .begin_s = start_s,
                                      .end_s = start_s + seconds_.at(all.size())};
      for (const auto& [name, texts] : table) {
        const std::string& text = text_of(texts, all.size());
        if (text == missing) continue;
        const std::string digest = blobs.add_text(text).value();
        if (name.starts_with("std")) {
          (name == "stdout" ? result.log : result.errors) = digest;
        } else {
          result.files["/w/" + name] = {
              {.kind = isolation::native::FileKind::file, .bytes = text.size()}, digest};
        }
      }
      all.push_back(runs::stored_run(result, blobs));
      all.back().notes.mode = mode;
    }
    const auto rule_of = [&](const std::string& path) {
      return runs::observe::rule_for(trace.launch, path, {});
    };
    return judge_check(all, {trace, rule_of, scratch_.path(), {}, script_, remembered_});
  }

  runs::ReplicaJudgement as_redundancy(const Table& table, std::span<const Mode> modes) {
    std::vector<runs::ReplicaRun> all;
    for (const Mode mode : modes) {
      const std::size_t index = all.size();
      auto& [run, summary] =
          all.emplace_back(judge::Run{.mode = mode,
                                      .hosts = {hosts_.at(index)},
                                      .begin_s = start_s,
                                      .end_s = start_s + seconds_.at(index),
                                      .log = ""},
                           scratch_.file("run" + std::to_string(++directories_)));
      std::filesystem::create_directories(summary);
      for (const auto& [name, texts] : table) {
        const std::string& text = text_of(texts, index);
        if (name.starts_with("std")) {
          (name == "stdout" ? run.log : run.errors) = text;
        } else if (text != missing) {
          std::ofstream(summary + '/' + name) << text;
        }
      }
    }
    return judge_replicas(all, {scratch_.path(), outputs_, 1U << 24U, script_, true, remembered_})
        .value();
  }

  nlohmann::ordered_json rows(const char* list) const { return to_json(found_, subject)[list]; }

  base::testing::Scratch scratch_;
  int directories_ = 0;
  std::vector<core::JobOutput> outputs_ = formats::job::sbatch_outputs({}, true);
  std::vector<std::string> hosts_{"na", "nb", "nc", "nd", "ne", "nf"};
  std::vector<std::int64_t> seconds_ = std::vector<std::int64_t>(6);
  std::string script_;
  Lessons remembered_;
  runs::ReplicaJudgement found_;
};

/// The line `step N VALUE` for each number from `first` to `last`.
std::string steps(const std::string& value, int last, int first = 1) {
  std::string text;
  for (int step = first; step <= last; ++step)
    text += "step " + std::to_string(step) + ' ' + value + '\n';
  return text;
}

TEST_F(RunTable, GiveEachValueAState) {
  const std::vector<std::pair<std::string, Texts>> table{
      {"confirmed", {"e 5 in 1.1 s\n", "e 5 in 1.2 s\n", "e 5 in 1.2 s\n", "e 5 in 4.9 s\n"}},
      {"confirmed", {"-5.250000000000001\n", "-5.250000000000002\n", "-5.250000000000003\n"}},
      {"outvoted", {"-5.350000000000001\n", "-5.250000000000002\n", "-5.250000000000003\n"}},
      {"partly", {"seed 11\n", "seed 12\n", "seed 13\n", "seed 12\n"}},
      {"partly", {"dir Q1\n", "dir Z2\n", "dir Wm\n"}},
      {"outvoted", {"seed 1\nenergy 6\n", "seed 2\nenergy 5\n", "seed 3\nenergy 5\n"}},
      {"partly, against the reference", {"111 a\n5\n", "222 a\n6\n", "333 a\n5\n"}},
      {"confirmed, against the reference", {"converged\n", "diverged\n", "converged\n"}},
      {"outvoted", {"[411] n 18\n", "[425] n 17\n", "[439] n 17\n"}},
      {"outvoted",
       {"[x @ 0x55d0c8a3] 41.07\n", "[x @ 0x5612ffe0] 97.31\n", "[x @ 0x56000019] 97.31\n"}},
      {"outvoted",
       {"{\"id\": \"3fa9c01b77\", \"p\": 0.63}", "{\"id\": \"90e1d4a2bc\", \"p\": 0.93}",
        "{\"id\": \"1234567890\", \"p\": 0.93}"}},
      // The pieces of random names and sentences agree by chance.
      {"partly", {"3f 10 a9 27 c4\n", "e1 55 07 91 bb\n", "7d 55 f3 40 2a\n"}},
      {"partly", {"job k7Qx2\n", "job k3Zw9\n", "job k3Pm9\n"}},
      {"partly", {"a rose is red\n", "the sky is blue now\n", "the end is near and far\n"}},
      {"partly", {"x\nwho knows\ny\n", "x\nnone\nat all\ny\n", "x\nso\nit\ngoes\ny\n"}},
      // A further run has the subject's value too.
      {"partly", {"heap 9830398\n", "heap 9830400\n", "heap 9830400\n", "heap 9830398\n"}},
      {"partly", {"heap 9830398\n", "heap 9830400\n", "heap 9830398\n", "heap 9830400\n"}},
      // Far outside the scatter of the others, and within it.
      {"outvoted", {"loss 312.9012\n", "loss 0.3127113\n", "loss 0.3134102\n", "loss 0.3129554\n"}},
      {"partly, against the reference",
       {"loss 0.3127113\n", "loss 312.9012\n", "loss 0.3134102\n", "loss 0.3129554\n"}},
      {"partly", {"loss 0.3199113\n", "loss 0.3127113\n", "loss 0.3134102\n", "loss 0.3129554\n"}},
      // Rows that are lost, and a table whose length varies.
      {"outvoted", {steps("7", 5), steps("7", 9)}},
      {"outvoted",
       {"id 0x55d0c8a3\n" + steps("7", 5), "id 0x5612ffe0\n" + steps("7", 9),
        "id 0x56000019\n" + steps("7", 9)}},
      {"partly", {steps("7", 5), steps("7", 9), steps("7", 7)}},
      // A random row hides no wrong one, and random rows agree by chance.
      {"outvoted",
       {steps("0.1934567", 1) + steps("0.1234561", 9, 2) + "step 10 0.7712345\n",
        steps("0.1234561", 9) + "step 10 0.8856789\n",
        steps("0.1234561", 9) + "step 10 0.6690123\n"}},
      {"partly", {steps("0.71", 9), steps("0.72", 9), steps("0.72", 2) + steps("0.73", 9, 3)}},
      {"partly", {steps("0.71", 9), steps("0.72", 9), steps("0.71", 6) + steps("0.72", 9, 7)}},
      // A timer writes rows at steps that no other run has.
      {"partly",
       {"at 2 e 8\nat 9 e 17\n", "at 3 e 7\nat 9 e 17\n", "at 3 e 7\nat 9 e 17\n",
        "at 1 e 9\nat 4 e 6\nat 5 e 5\nat 9 e 17\n"}},
      {"outvoted",
       {"at 2 e 8\nat 9 e 18\n", "at 3 e 7\nat 9 e 17\n", "at 3 e 7\nat 9 e 17\n",
        "at 1 e 9\nat 4 e 6\nat 5 e 5\nat 9 e 17\n"}}};
  for (const auto& [expected, texts] : table) EXPECT_EQ(anywhere(texts), expected) << texts[0];
}

TEST_F(RunTable, ReportAWrongFileWhateverElseVaries) {
  const Texts noise{"at 0x55d0c8a3\n", "at 0x5612ffe0\n", "at 0x56000019\n"};
  EXPECT_EQ(verdict({{"stderr", noise}, {"r", {"sum 403833500\n", "sum 333833500\n"}}}),
            "outvoted");
  EXPECT_EQ(
      rows("disputed").dump(),
      R"([{"name":"r","count":1,"text":"sum [403833500]","other":"sum [333833500]","line":1}])");
  EXPECT_EQ(rows("unverified").at(0)["text"], "at [0x55d0c8a3]");
  EXPECT_TRUE(found_.supports(voter, reference));
  EXPECT_FALSE(found_.supports(voter, subject));
  EXPECT_EQ(verdict({{"a", {missing, noise[1], noise[2]}}, {"r", {"42\n"}}}), "outvoted");
}

TEST_F(RunTable, ConfirmNoContentOfAFileThatTheReferenceLacks) {
  EXPECT_EQ(verdict({{"a", {"sum 1\n", missing, "sum 1\n"}}, {"r", {"42\n"}}}),
            "confirmed, against the reference");
  EXPECT_EQ(verdict({{"a", {"sum 1\n", missing, "sum 2\n"}}, {"r", {"42\n"}}}),
            "partly, against the reference");
}

TEST_F(RunTable, JudgeAResultAfterManyFilesThatVary) {
  Table table{
      {"z", {"id 0x55d0c8a3 e 5127\n", "id 0x5612ffe0 e 5139\n", "id 0x56000019 e 5139\n"}}};
  for (char name = 'a'; name < 'z'; ++name)
    table[{name}] = {"at 0x55d0c8a3\n", "at 0x5612ffe0\n", "at 0x56000019\n"};
  EXPECT_EQ(verdict(table), "outvoted");
}

TEST_F(RunTable, LetASubjectThatVariesYieldToTwoThatAgree) {
  EXPECT_EQ(verdict({{"a", {"e 71\n", "e 71\n"}}, {"r", {"42\n"}}}), "confirmed");
  runs::ReplicaJudgement agreeing = found_;
  EXPECT_EQ(verdict({{"a", {"e 70\n", "e 71\n", "e 79\n"}}, {"r", {"42\n"}}}), "partly");
  agreeing.yield_to(found_);
  found_.yield_to(agreeing);
  EXPECT_EQ(agreeing.difference, "");
  EXPECT_EQ(found_.difference, "a: two other replicas agree on it");
  EXPECT_TRUE(found_.may_be_chance);
}

TEST_F(RunTable, NeedAResultBesideWhatVaries) {
  const Texts random{"17\n", "23\n", "99\n"};
  EXPECT_EQ(verdict({{"r", random}, {"stdout", {"done\n"}}}), "varies");
  EXPECT_NE(found_.difference, "");
  EXPECT_EQ(verdict({{"r", {"pi 3.141\n", "pi 3.139\n", "pi 3.15\n"}}}), "varies");
  EXPECT_EQ(verdict({{"r", {"n 1000\npi 3.141\n", "n 1000\npi 3.139\n", "n 1000\npi 3.15\n"}}}),
            "partly");
  EXPECT_EQ(verdict({{"r", random}, {"s", {"done\n"}}}), "partly");
  EXPECT_TRUE(found_.difference.empty() && found_.is_partial);
  script_ = "echo done > s";
  EXPECT_EQ(verdict({{"r", random}, {"s", {"done\n"}}}), "varies");
}

TEST_F(RunTable, TakeNoNumberOfLinesForEvidence) {
  const Texts waits{steps("waiting", 5), steps("waiting", 2)};
  EXPECT_EQ(anywhere(waits), "outvoted");
  EXPECT_TRUE(found_.may_be_chance);
  seconds_[subject] = 3;
  EXPECT_EQ(anywhere(waits), "partly");
  EXPECT_EQ(anywhere({waits[1], waits[0]}), "outvoted");
}

TEST_F(RunTable, LetNoFaultyNodeVouchForItself) {
  hosts_[3] = hosts_[4] = hosts_[reference];
  EXPECT_EQ(anywhere({"e 5127\n", "e 5139\n", "e 5127\n", "e 5139\n"}),
            "confirmed, against the reference");
}

TEST_F(RunTable, ReadNoBytesAsDurations) {
  const auto file = [](double value) {
    return std::string(64, '\0') + std::string(reinterpret_cast<const char*>(&value), sizeof value);
  };
  EXPECT_EQ(
      verdict({{"w", {file(0.3127), file(0.3391), file(0.3391), file(1.7713)}}, {"r", {"42\n"}}}),
      "partly");
  EXPECT_TRUE(rows("excused").empty());
}

TEST_F(RunTable, FindNoTimingInNumbersThatLookLikeText) {
  const auto file = [](char scatter, const std::string& text, std::size_t numbers) {
    return std::string(64, '\0') + text + std::string(numbers, scatter);
  };
  for (const auto& [numbers, excuses] : {std::pair(4UZ, 1UZ), {1000UZ, 0UZ}}) {
    verdict({{"w",
              {file(1, "Kq=Z>35;Ux=", numbers), file(2, "Kq=Z>31;Ux=", numbers),
               file(3, "Kq=Z>31;Ux=", numbers), file(4, "Kq=Z>97;Ux=", numbers)}},
             {"r", {"42\n"}}});
    EXPECT_EQ(rows("excused").size(), excuses);
  }
}

TEST_F(RunTable, RememberWhatVariesButNoResultOrOutlierBesideIt) {
  EXPECT_EQ(verdict({{"r", {"n 70 loss 0.3199\n", "n 70 loss 0.3127\n", "n 70 loss 0.3134\n"}}}),
            "partly");
  remembered_ = found_.lessons;
  EXPECT_EQ(verdict({{"r", {"n 80 loss 0.4199\n", "n 80 loss 0.4127\n"}}}), "partly");
  EXPECT_EQ(found_.runs, 2U);
  EXPECT_EQ(verdict({{"r", {"n 81 loss 0.4199\n", "n 80 loss 0.4127\n", "n 80 loss 0.4134\n"}}}),
            "outvoted");
  EXPECT_EQ(verdict({{"r", {"n 80 loss 419.9\n", "n 80 loss 0.4127\n", "n 80 loss 0.4134\n"}}}),
            "outvoted");
}

TEST_F(RunTable, ReportEachChangedDigitBesideRandomValues) {
  std::mt19937 draw(1);
  for (int round = 0; round < 100; ++round) {
    Texts texts(4);
    for (std::string& text : texts) {
      for (int row = 0; row < 5; ++row) {
        text += std::format("[{:#x}] {:08x} e {} pid {}\n", draw() | 1U << 31U, draw(),
                            1000 + row * 1377, draw() % 999'999);
      }
    }
    ASSERT_EQ(verdict({{"r", texts}}), "partly") << texts[0] << texts[1] << texts[2];
    std::size_t at = 0;
    for (auto row = draw() % 5 + 1; row > 0; --row) at = texts[subject].find(" e ", at + 1);
    char& digit = texts[subject][at + 3 + draw() % 4];
    digit = digit == '9' ? '1' : static_cast<char>(digit + 1);
    ASSERT_EQ(verdict({{"r", texts}}), "outvoted") << texts[0] << texts[1] << texts[2];
  }
}

TEST_F(RunTable, FindNoResultAndNoFaultInRandomBytes) {
  std::mt19937 draw(1);
  for (int round = 0; round < 100; ++round) {
    Texts texts(3);
    for (std::string& text : texts) {
      for (int byte = 0; byte < 16; ++byte) text += std::format(" {:02x}", draw() % 256);
    }
    texts.push_back(texts[reference]);
    EXPECT_EQ(verdict({{"r", texts}}), "varies") << '\n'
                                                 << texts[0] << '\n'
                                                 << texts[1] << '\n'
                                                 << texts[2];
  }
}

TEST_F(RunTable, OneEqualByteAmongRandomOnesIsNoMajority) {
  const std::string first = " 45 85 78 a9 bc d5 11 7e a6 f1 73 5c 01 74 0f b1";
  EXPECT_EQ(verdict({{"r",
                      {" e0 8b 19 d8 5d 5f ec 8f 6a 5d eb ff 47 fb cf 43", first,
                       " 17 a8 fb a3 4a 28 6b a3 69 31 1c d6 9e a7 0f 6d", first}}}),
            "varies");
}

TEST(Lessons, AreDroppedWhenASourceHasChanged) {
  const std::string stored = to_stored({{5, {Cause::clock}}}, {}, {{100, 1}, {200, 1}});
  EXPECT_TRUE(lessons_for(stored, {{100, 1}, {300, 7}}).contains(5));
  EXPECT_TRUE(lessons_for(stored, {{100, 1}, {200, 2}}).empty());
}

}  // namespace
}  // namespace nexa::verify::judge::votes_test
