#include "verify/runs/run_comparison.hpp"

#include <gtest/gtest.h>

#include <ctime>
#include <map>
#include <string>

#include <array>
#include <vector>
#include "base/os/atomic_file.hpp"
#include "formats/job/sbatch_outputs.hpp"
#include "isolation/observe/end_state.hpp"
#include "tests/base/scratch.hpp"
#include "verify/judge/experiments.hpp"
#include "verify/runs/log_comparison.hpp"

namespace nexa::verify::runs::run_comparison_test {
namespace {

using judge::reference;
using judge::subject;

judge::Standing standing_of(const judge::Judgement& judgement) {
  return conclude(judgement, std::array{judge::Mode::record_job, judge::Mode::record}, false)
      .standing;
}

class Runs : public ::testing::Test {
 protected:
  Runs() {
    trace_.launch.directory = "/w";
    trace_.launch.rules = formats::job::sbatch_outputs({}, true);
    trace_.launch.output = trace_.launch.errors = "/w/out";
    trace_.result.log = "kept";
  }

  ComparedRun run(const std::string& host, const std::map<std::string, std::string>& files,
                  const std::string& log = {}) {
    const observe::BlobDirectory blobs(scratch_.path());
    observe::RunResult result{.files = {}, .log = blobs.add_text(log).value(), .hosts = {host}};
    for (const auto& [name, text] : files) {
      result.files["/w/" + name] = {
          {.kind = isolation::native::FileKind::file, .bytes = text.size()},
          blobs.add_text(text).value()};
    }
    return stored_run(result, blobs);
  }

  CheckJudgement compare(const ComparedRun& job, const ComparedRun& replica) {
    return judge_check(
        std::array{job, replica},
        {trace_,
         [this](const std::string& path) { return observe::rule_for(trace_.launch, path, {}); },
         scratch_.path(),
         {"/w/table"}});
  }

  std::string difference(const std::map<std::string, std::string>& job,
                         const std::map<std::string, std::string>& replica) {
    return difference_text(compare(run("node17", job), run("node23", replica)).differing(subject),
                           subject);
  }

  base::testing::Scratch scratch_;
  observe::JobTrace trace_;
};

TEST_F(Runs, ExcuseEachRunsOwnHostButNoResultBesideIt) {
  EXPECT_EQ(difference({{"a", "on node17 energy 5.25\n"}}, {{"a", "on node23 energy 5.25\n"}}), "");
  EXPECT_EQ(difference({{"a", "on node17 energy 5.25\n"}}, {{"a", "on node23 energy 7.25\n"}}),
            "a (line 1)");
  EXPECT_EQ(difference({{"a", "root node23\n"}}, {{"a", "root node17\n"}}), "a (line 1)");
  EXPECT_EQ(difference({{"a", "time energy\n0.1 5.25\n"}}, {{"a", "time energy\n0.1 7.25\n"}}),
            "a (line 2)");
}

TEST_F(Runs, CompareTheExecutableBitUnlessSbcastMayHaveSetIt) {
  ComparedRun job = run("n1", {{"a", "1"}});
  job.result.files["/w/a"].entry.mode = 0700;
  EXPECT_FALSE(compare(job, run("n2", {{"a", "1"}})).agree(subject, reference));
  trace_.programs.insert("sbcast");
  EXPECT_TRUE(compare(job, run("n2", {{"a", "1"}})).agree(subject, reference));
}

TEST_F(Runs, PairNamesWithAHostButNotWithAResult) {
  EXPECT_EQ(difference({{"node17.out", "1"}}, {{"node23.out", "1"}}), "");
  EXPECT_NE(difference({{"node17.out", "1"}}, {{"node23.out", "2"}}), "");
  EXPECT_NE(difference({{"best-epoch-7", "1"}}, {{"best-epoch-9", "1"}}), "");
  EXPECT_EQ(difference({{"a", "1"}, {"b", "1"}}, {{"a", "1"}}), "b (a file and missing)");
}

TEST_F(Runs, MaskWhatSlurmAndLsSayOfTheRunButNoResultBesideIt) {
  const auto record = [](const std::string& priority, const std::string& energy) {
    return "JobId=12 JobName=a\n   Priority=" + priority + " Nice=0\n   \n\n   E=" + energy + '\n';
  };
  const CheckJudgement found =
      compare(run("n1", {{"a", record("7", "5")}}), run("n2", {{"a", record("1", "5")}}));
  EXPECT_EQ(found.parts.at(0).excuses.at(0).cause, judge::Cause::site);
  EXPECT_TRUE(found.agree(subject, reference));
  EXPECT_NE(difference({{"a", record("7", "5")}}, {{"a", record("7", "6")}}), "");
  const std::string listing = "total 12\n-rw-r--r-- 1 al users 21 Dec 30 07:22 r\n";
  EXPECT_EQ(
      difference({{"a", listing}}, {{"a", "total 8\n-rw------- 2 al users  21 Jan  1  1970 r\n"}}),
      "");
  EXPECT_NE(
      difference({{"a", listing}}, {{"a", "total 12\n-rw-r--r-- 1 al users 22 Dec 30 07:22 r\n"}}),
      "");
  EXPECT_NE(difference({{"a", "total 12\n"}}, {{"a", "total 8\n"}}), "");
}

TEST_F(Runs, CountNoDeletionAsAFileAndListOneThatTheReplicaLacks) {
  for (const char* const path : {"/w/both", "/w/one"}) {
    trace_.before[path] = {{.kind = isolation::native::FileKind::file}};
    trace_.after[path] = {};
  }
  ComparedRun replica = run("n2", {});
  replica.result.files["/w/both"] = {};
  const ComparedRun job = job_run(
      trace_, observe::BlobDirectory(scratch_.path()), {&replica, 1},
      [this](const std::string& path) { return observe::rule_for(trace_.launch, path, {}); });
  const CheckJudgement found = compare(job, replica);
  EXPECT_EQ(found.summary(), "1 move or deletion and the exit status; unverified values in one");
  EXPECT_EQ(standing_of(found), judge::Standing::partly);
}

TEST_F(Runs, ExcuseOnlyTheLinesThatOthersHaveAppended) {
  EXPECT_EQ(difference({{"table", "head\n2 other\n1 own\n"}}, {{"table", "head\n1 own\n"}}), "");
  EXPECT_NE(difference({{"table", "head\n2 other\n1 own\n"}}, {{"table", "head\n7 own\n"}}), "");
  EXPECT_NE(difference({{"own", "head\n2 other\n1 own\n"}}, {{"own", "head\n1 own\n"}}), "");
}

TEST_F(Runs, ConfirmNoLoneJobByAFileWithLinesOfUnknownOrigin) {
  const auto tables = [this](const std::string& job, const std::string& replica) {
    return compare(run("n1", {{"table", job}}, "done"), run("n2", {{"table", replica}}, "done"));
  };
  const CheckJudgement lone = tables("hit\nfalse hit\n", "hit\n");
  EXPECT_EQ(standing_of(lone), judge::Standing::no_result);
  EXPECT_TRUE(lone.uncovered.at("table").ends_with("'false hit'"));
  EXPECT_FALSE(tables("a\nb\n", "b\na\n").agree(subject, reference));
  trace_.overwritten = {"/w/table"};
  EXPECT_EQ(standing_of(tables("earlier\nhit\n", "hit\n")), judge::Standing::confirmed);
  trace_.launch.variables["SLURM_ARRAY_TASK_ID"] = "1";
  EXPECT_EQ(tables("hit\nfalse hit\n", "hit\n").summary(),
            "1 file, the printed output and the exit status; unverified values in table");
}

TEST_F(Runs, MaskOnlyTheTimesAtWhichARunTookPlace) {
  const std::time_t now = 1'800'025'000;
  const auto differs = [&](const char* format, std::time_t shift) {
    std::vector<ComparedRun> runs;
    for (const std::time_t end : {now - 4000, now}) {
      const std::time_t shown = end + shift;
      std::tm parts{};
      std::array<char, 100> text{};
      EXPECT_NE(std::strftime(text.data(), text.size(), format, ::gmtime_r(&shown, &parts)), 0U);
      runs.push_back(run("n1", {{"a", "at " + std::string(text.data()) + '\n'}}));
      runs.back().result.begin_s = end - 10;
      runs.back().result.end_s = end;
    }
    return !compare(runs[0], runs[1]).agree(subject, reference);
  };
  for (const char* const format : {"%T", "%F %T", "%c", "%s"}) {
    EXPECT_FALSE(differs(format, -5)) << format;
    EXPECT_TRUE(differs(format, -20'000)) << format;
  }
  EXPECT_TRUE(differs("%s", std::time_t{-5} * 86'400));
}

TEST_F(Runs, CompareTheOrderOfASerialLog) {
  const auto with = [this](const std::string& log) { return run("n", {{"r", "1"}}, log); };
  EXPECT_FALSE(compare(with("a\nb\nc\n"), with("b\na\nc\n")).agree(subject, reference));
  trace_.is_parallel = true;
  EXPECT_TRUE(compare(with("a\nb\n"), with("b\na\n")).agree(subject, reference));
}

TEST_F(Runs, CompareTheMiddleOfALongLogOrSayThatItIsNot) {
  const auto log_with = [this](char first, char middle) {
    std::string text(observe::longest_log + 1000, '\n');
    text.front() = first;
    text.at(text.size() / 2) = middle;
    EXPECT_TRUE(base::write_file(scratch_.file("log"), text));
    return observe::read_log(observe::open_quietly(scratch_.file("log")), 0);
  };
  const std::string log = log_with('a', 'a');
  EXPECT_EQ(compare_middles(log, log), Middles::equal);
  EXPECT_EQ(compare_middles(log, log_with('a', 'b')), Middles::different);
  EXPECT_EQ(compare_middles(log, log_with('b', 'b')), Middles::unknown);
  EXPECT_EQ(compare_middles(log, log_with('b', 'a')), Middles::unknown);
  EXPECT_EQ(compare_middles(log, "short"), Middles::unknown);
}

TEST_F(Runs, MaskTheDatesOfAPdfFile) {
  const auto pdf = [](const std::string& date, const std::string& stream) {
    return std::map<std::string, std::string>{
        {"a.pdf", "%PDF-1.4\n/CreationDate (D:" + date + ")\n" + '\0' + stream}};
  };
  EXPECT_EQ(difference(pdf("20200102101112", "x"), pdf("20200102111213", "x")), "");
  EXPECT_NE(difference(pdf("20200102101112", "x"), pdf("20200102111213", "y")), "");
}

TEST_F(Runs, CompareTheNameOfAnEmptyDirectory) {
  ComparedRun replica = run("n2", {});
  for (const char* const path : {"/w/best_k5", "/w/tmp.a8Kq02LxZp"})
    replica.result.files[path] = {{.kind = isolation::native::FileKind::directory}};
  EXPECT_EQ(difference_text(compare(run("n1", {}), replica).differing(subject), subject),
            "best_k5 (missing and a directory)");
}

TEST_F(Runs, ExcuseNoNumberWithoutAnExperiment) {
  const auto differs = [this](const std::string& job, const std::string& replica) {
    return !difference({{"a", job + '\n'}}, {{"a", replica + '\n'}}).empty();
  };
  EXPECT_TRUE(differs("Elapsed time: 3.71 s", "Elapsed time: 4.02 s"));
  EXPECT_TRUE(differs("took 3710 ms", "took 4020 ms"));
  EXPECT_TRUE(differs("Half-life: 43.7 s", "Half-life: 42.7 s"));
  EXPECT_TRUE(differs("total time steps: 43", "total time steps: 42"));
  EXPECT_TRUE(differs("flux 43.1 photons/s", "flux 42.1 photons/s"));
  EXPECT_TRUE(differs("peak on 2019-03-23 14:00:00", "peak on 2019-03-22 14:00:00"));
  EXPECT_TRUE(differs("id,time\n1,1.25\n2,2.25\n3,3.25\n4,4.25",
                      "id,time\n1,1.25\n2,2.25\n3,3.25\n4,4.75"));
}

}  // namespace
}  // namespace nexa::verify::runs::run_comparison_test
