#include "verify/compare/diagnosis/diagnosis.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "formats/job/job_file.hpp"
#include "tests/base/scratch.hpp"
#include "tests/formats/job/job_samples.hpp"
#include "verify/compare/output_comparer.hpp"

namespace nexa::verify::compare::diagnosis_test {
namespace {

using base::testing::gzipped;
using base::testing::Scratch;
using Causes = std::vector<std::string>;

constexpr std::time_t now = 1'750'000'000;  // 2025-06-15

bool agree(const std::string& a, const std::string& b, const core::JobOutput& rules) {
  const Scratch scratch;
  const auto comparer = FileComparer::prepare(rules, scratch.path());
  const bool equal = comparer->compare(scratch.file("a", a), scratch.file("b", b))->equal;
  EXPECT_EQ(scratch.names().size(), 2U) << "temporary files are removed";
  return equal;
}

/// Two replicas that wrote a file `out`, and the same file `same`.
struct Diagnosed {
  Diagnosed(const std::string& a, const std::string& b, const std::string& comparator = "exact",
            const std::vector<std::string>& patterns = {}) {
    const Scratch one;
    const Scratch two;
    for (const auto& [replica, text] : {std::pair(&one, &a), std::pair(&two, &b)}) {
      static_cast<void>(replica->file("out", *text));
      static_cast<void>(replica->file("same", "1\n"));
    }
    const std::vector<core::JobOutput> outputs{
        {.path = "out", .comparator = comparator, .ignore_lines = patterns}, {.path = "same"}};
    const Diagnosis diagnosis = *diagnose(outputs, {{1, one.path()}}, {2, two.path()},
                                          std::filesystem::temp_directory_path().string(), now);
    EXPECT_EQ(diagnosis.agreeing, std::vector<std::string>{"same"});
    findings = diagnosis.differing.at(0).found.findings;
    for (const Finding& finding : findings) causes.emplace_back(name_of(finding.cause));
    has_hint = !diagnosis.changes.empty();
    // As a user would: paste the hint into the job file.
    base::Diagnostics diagnostics;
    const std::string yaml = outputs_yaml(with_changes(outputs, diagnosis.changes));
    const auto file =
        formats::decode_job(base::testing::source_of("name: a\nscript: b\n" + yaml), diagnostics);
    EXPECT_TRUE(file) << diagnostics.to_text();
    hint = file->job.outputs.at(0);
    EXPECT_EQ(!hint.compare || agree(a, b, hint), has_hint) << yaml;
  }

  std::vector<Finding> findings;
  Causes causes;
  bool has_hint = false;
  core::JobOutput hint;
};

TEST(Diagnosis, ExcludesADumpOfTheEnvironmentButNoResultBesideIt) {
  EXPECT_FALSE(Diagnosed("PATH=/bin\nA=left\n", "PATH=/bin\nA=right\n").hint.compare);
  EXPECT_FALSE(Diagnosed("PATH=/bin\nA=left\nsum 5\n", "PATH=/bin\nA=right\nsum 5\n").has_hint);
  EXPECT_FALSE(Diagnosed("A=left\n", "A=right\n").has_hint);
}

TEST(Diagnosis, RecognizesLinesThatVaryAndStillComparesTheOthers) {
  struct Case {
    const char *cause, *a, *b, *later;
  };
  for (const Case& one : std::vector<Case>{
           {"timestamp", "Sun Jun 15 15:06:40 UTC 2025", "Sun Jun 15 15:06:41 UTC 2025",
            "Thu Jan  1 00:00:00 UTC 2026"},
           {"timestamp", "started 2025-06-15T15:06:40.1Z", "started 2025-06-15T15:06:40.27Z",
            "started 2026-01-01T00:00:00.3Z"},
           {"timestamp", "1750000000.123456789", "1750000000.223456789", "1760000000.1"},
           {"timestamp", "/CreationDate (D:20250615150640)", "/CreationDate (D:20250615150641)",
            "/CreationDate (D:20260101000000)"},
           {"elapsed_time", "real\t0m1.203s", "real\t0m1.250s", "real\t12m0.003s"},
           {"elapsed_time", "it's done in 12 ms", "it's done in 9 ms", "it's done in 1.5e3 ms"},
           {"elapsed_time", "Total wall time: 0:00:01", "Total wall time: 0:00:02",
            "Total wall time: 11:00:00"},
           {"hostname", "Host: alpha", "Host: beta.example.org", "Host: c-3"},
           {"hostname", "node01", "node17", "gpu-3"},
           {"run_identifier", "wrote /tmp/RtmpAb3/x", "wrote /tmp/Rtmp9zz/x", "wrote /tmp/y/x"}}) {
    SCOPED_TRACE(one.a);
    const auto file = [](const char* line, const char* result) {
      return std::string("steps 10\n") + line + "\nenergy " + result + '\n';
    };
    const Diagnosed found(file(one.a, "1.5"), file(one.b, "1.5"));
    EXPECT_EQ(found.causes, Causes{one.cause});
    EXPECT_EQ(found.findings.at(0).line, 2U);
    EXPECT_TRUE(agree(file(one.a, "1.5"), file(one.later, "1.5"), found.hint));
    EXPECT_FALSE(agree(file(one.a, "1.5"), file(one.a, "1.6"), found.hint));
  }
}

TEST(Diagnosis, NoMaskCoversAResultOnTheSameLine) {
  for (const auto& [a, b] : std::vector<std::pair<std::string, std::string>>{
           {"took 0.2 s", "took  10.31 s"},
           {"0.2 seconds", "0.3 seconds"},
           {"0.2 s elapsed", "0.3 s elapsed"},
           {"time=10.5", "time= 9.5"},
           {"2025-06-15 15:06:40", "2025-06-15 15:06:41"},
           {"[2025-06-15 15:06:40,123]", "[2025-06-15 15:06:40,456]"},
           {"Sun Jun 15 15:06:40 UTC 2025", "Sun Jun 15 15:06:41 UTC 2025"},
           {"Sun, 15 Jun 2025 15:06:40", "Sun, 15 Jun 2025 15:06:41"},
           {"15:06:40", "15:06:41"},
           {"host alpha", "host beta"},
           {"pid 17", "pid 4711"}}) {
    for (const std::string_view form :
         {"final accuracy 0.777 (@)", "@, accuracy 0.777", "@,777", "777\t@", "@ 777 1 2",
          "took 777 iterations; @", "@; half-life 777 s", "@; energy -777.5; @"}) {
      const auto file = [&](const std::string& field, const char* result) {
        std::string text(form);
        text.replace(text.find("777"), 3, result);
        while (text.find('@') != std::string::npos) text.replace(text.find('@'), 1, field);
        return text + '\n';
      };
      SCOPED_TRACE(file(a, "777"));
      const Diagnosed found(file(a, "777"), file(b, "777"));
      EXPECT_TRUE(found.has_hint && found.hint.compare);
      EXPECT_FALSE(agree(file(a, "777"), file(b, "877"), found.hint));
      EXPECT_FALSE(agree(file(a, "777"), file(b, "778"), found.hint));
    }
  }
}

TEST(Diagnosis, NoMaskForTheTimesOfRCoversARowThatFollows) {
  const auto log = [](const std::string& times, const std::string& interval) {
    return "   user  system elapsed \n" + times + "\n[1] 2.03\n2.5% 50% 97.5%\n" + interval + '\n';
  };
  const std::string first = log("0.05 0.00 0.06", "1.96 2.03 2.08");
  EXPECT_FALSE(Diagnosed(first, log("0.07 0.00 0.08", "1.96 2.03 2.08")).has_hint);
  EXPECT_FALSE(Diagnosed(first, log("0.05 0.00 0.06", "1.56 2.01 2.07")).has_hint);
  const Diagnosed shorter(log("0.05 0.00 0.06", "1.96"), log("0.07 0.00 0.08", "1.96"));
  EXPECT_TRUE(shorter.has_hint && shorter.hint.compare);
}

TEST(Diagnosis, OneMaskCoversTheDatesOfALog) {
  const auto log = [](const std::string& time, const std::string& result) {
    std::string text;
    for (std::size_t i = 1; i < 50; ++i) text += time + " INFO " + std::string(i, 'x') + '\n';
    return text + time + " INFO " + result + '\n';
  };
  const std::string first = log("2025-06-15 15:06:40,123", "passed");
  const Diagnosed found(first, log("2025-06-15 15:06:41,001", "passed"));
  EXPECT_EQ(found.hint.ignore_lines.size(), 1U);
  EXPECT_FALSE(agree(first, log("2025-06-15 15:06:41,001", "failed"), found.hint));
}

TEST(Diagnosis, CombinesAMaskWithATolerance) {
  const Diagnosed found("sum 1.0707963267948 in 3 s\n", "sum 1.0707963267951 in 4 s\n");
  EXPECT_EQ(found.causes, (Causes{"elapsed_time", "last_digits"}));
  EXPECT_TRUE(found.has_hint);
  EXPECT_FALSE(agree("sum 1.07 in 3 s\n", "sum 1.08 in 3 s\n", found.hint));
}

TEST(Diagnosis, ASecondHintIncludesTheMaskOfTheFirst) {
  const std::string a = "read 1 s, sum 7, wrote 1 s\n";
  const std::string b = "read 2 s, sum 7, wrote 3 s\n";
  const Diagnosed first(a, "read 2 s, sum 7, wrote 1 s\n");
  const Diagnosed second(a, b, "exact", first.hint.ignore_lines);
  EXPECT_TRUE(agree(a, b, {.path = "out", .ignore_lines = {second.hint.ignore_lines.at(1)}}));
  EXPECT_FALSE(agree(a, "read 1 s, sum 8, wrote 1 s\n", second.hint));
}

TEST(Diagnosis, CoversTimingsThatAgreedByChance) {
  const auto log = [](const char* setup, const char* force, const char* rest) {
    return std::string("setup CPU = ") + setup + " seconds\nForce cutoff 2.5\n\nTiming summary\n" +
           "Part | share\nForce | " + force + "\nRest  | " + rest + "\n\nenergy 3\n";
  };
  const Diagnosed found(log("0.001", "80.1", "0"), log("0.001", "79.5", "0"));
  EXPECT_TRUE(agree(log("0.001", "80.1", "0"), log("0.02", "  9", "1e-05"), found.hint));
  EXPECT_FALSE(agree("Force cutoff 2.5\n", "Force cutoff 2.6\n", found.hint));
}

TEST(Diagnosis, DoesNotExcludeResultsThatStartLikeATiming) {
  const Diagnosed found("step 1 took 3 s\nstep 1 energy 5\n", "step 1 took 4 s\nstep 1 energy 5\n");
  EXPECT_TRUE(found.has_hint);
  EXPECT_FALSE(agree("step 1 energy 5\n", "step 1 energy 6\n", found.hint));
}

TEST(Diagnosis, GivesNoHintForResultsThatReallyDiffer) {
  for (const auto& [a, b] : std::vector<std::pair<const char*, const char*>>{
           {"pi 3.1412\n", "pi 3.1487\n"},
           {"id 100000001\n", "id 100000002\n"},
           {"seed 1234567890\n", "seed 1234567891\n"},
           {"charge 1.6e-19\n", "charge 1.9e-19\n"},
           {"loss 0.5 time 1.2 s\n", "loss 0.7 time 1.3 s\n"},
           {"Step Time Temp\n1 0.5 300.1\n", "Step Time Temp\n1 0.5 310.7\n"},
           {"2 seconds, accuracy 0.93\n", "3 seconds, accuracy 0.71\n"},
           {"x 1.5\n", "x nan\n"},
           {"a\n", "a\nb\n"}}) {
    const Diagnosed found(a, b);
    EXPECT_EQ(found.causes, Causes{"values"}) << a;
    EXPECT_FALSE(found.has_hint) << a;
  }
  EXPECT_EQ(Diagnosed("a\nb\nc\n", "b\nc\na\n").causes, Causes{"line_order"});
}

TEST(Diagnosis, MasksOnlyTheColumnOfTimesInATable) {
  const Diagnosed found("n,seconds\n1,0.5\n2,0.5\n3,0.5\n4,0.5\n",
                        "n,seconds\n1,0.6\n2,0.7\n3,0.5\n4,0.5\n");
  EXPECT_EQ(found.causes, Causes{"elapsed_time"});
  EXPECT_TRUE(found.has_hint && found.hint.compare);
  EXPECT_FALSE(agree("n,seconds\n1,0.5\n", "n,seconds\n2,0.5\n", found.hint));
}

TEST(Diagnosis, DoesNotExcludeResultsThatLookLikeARowOfTimes) {
  const auto log = [](const char* times, const char* result) {
    return std::string("user system elapsed\n") + times + "\n\n" + result + '\n';
  };
  const Diagnosed found(log("0.1 0.2 0.3", "42.5"), log("0.2 0.2 0.4", "42.5"));
  EXPECT_FALSE(agree(log("0.1 0.2 0.3", "42.5"), log("0.1 0.2 0.3", "42.6"), found.hint));
  EXPECT_FALSE(Diagnosed(log("0.1 0.2 0.3", "1 2 3"), log("0.2 0.2 0.4", "1 2 3")).has_hint);
}

TEST(Diagnosis, IgnoresBareNumbersOnlyInTheFileThatHasTimes) {
  const Scratch one;
  const Scratch two;
  for (const auto& [replica, time] : {std::pair(&one, "1.52"), std::pair(&two, "1.61")}) {
    static_cast<void>(replica->file("time.txt", std::string("elapsed\n") + time + '\n'));
    static_cast<void>(replica->file("result.txt", "42.5\n"));
  }
  const Diagnosis diagnosis = *diagnose({{.path = "*.txt"}}, {{1, one.path()}}, {2, two.path()},
                                        std::filesystem::temp_directory_path().string(), now);
  ASSERT_EQ(diagnosis.changes.size(), 1U);
  EXPECT_EQ(diagnosis.changes[0].rules.path, "time.txt");
}

TEST(Diagnosis, SuggestsAToleranceWithAMargin) {
  const Diagnosed sum("1.0707963267948\n", "1.0707963267951\n");
  EXPECT_EQ(sum.hint.comparator, "absrel:rtol=1e-10");
  EXPECT_EQ(sum.findings.at(0).detail, "largest relative difference 2.8e-13");
  EXPECT_EQ(Diagnosed("2.5 3e-17\n", "2.5 -1e-17\n").hint.comparator, "absrel:atol=1e-14");
  EXPECT_EQ(Diagnosed("1.000003\n", "1.000001\n", "absrel:rtol=1e-9,atol=1e-20").hint.comparator,
            "absrel:rtol=1e-4,atol=1e-20");
  EXPECT_EQ(Diagnosed("nan 1.0000000003\n", "nan 1.0\n").hint.comparator,
            "absrel:rtol=1e-7,nan=equal");
  EXPECT_EQ(Diagnosed("1,0000000003;2\n", "1,0000000001;2\n").hint.comparator,
            "absrel:format=text_comma,rtol=1e-7");
}

TEST(Diagnosis, NamesNan) {
  EXPECT_TRUE(agree("1.5,nan\n", "1.5,nan\n", {.path = "t", .comparator = "absrel:rtol=1e-6"}));
  const Diagnosed found("1.5,nan\n", "1.5,nan\n", "absrel:nan=reject");
  EXPECT_EQ(found.causes, Causes{"nan"});
  EXPECT_EQ(found.hint.comparator, "absrel:nan=equal");
}

TEST(Diagnosis, ShowsTheOffsetAndBytesOfBinaryFiles) {
  const Diagnosed found(std::string("a\n\0\1\2", 5), std::string("a\n\0\7\2", 5));
  EXPECT_EQ(found.causes, Causes{"binary"});
  EXPECT_EQ(found.findings.at(0).offset, 3U);
  EXPECT_EQ(found.findings.at(0).a + '|' + found.findings.at(0).b, "01 02|07 02");
}

std::string gzipped_later(std::string bytes) {
  std::string file = gzipped(std::move(bytes));
  file[4] = 1;  // the first byte of the time in the header
  return file;
}

TEST(Diagnosis, LooksInsideCompressedFiles) {
  const Diagnosed metadata(gzipped("42\n"), gzipped_later("42\n"));
  EXPECT_EQ(metadata.causes, Causes{"archive_metadata"});
  EXPECT_EQ(metadata.findings.at(0).offset, 4U);
  const Diagnosed timing(gzipped("took 1 s\n42\n"), gzipped("took 2 s\n42\n"));
  EXPECT_EQ(timing.causes, Causes{"elapsed_time"});
  EXPECT_FALSE(agree(gzipped("42\n"), gzipped("43\n"), timing.hint));
}

TEST(Unpacking, ComparesDataThatLooksLikeAnEmptyTar) {
  const core::JobOutput rules{.path = "a", .unpack = true};
  const std::string zeros(20'000, '\0');
  EXPECT_FALSE(agree(gzipped(zeros + "1"), gzipped(zeros + "2"), rules));
  EXPECT_FALSE(agree(gzipped(zeros), gzipped(zeros + zeros), rules));
  EXPECT_TRUE(agree(gzipped(zeros + "1"), gzipped_later(zeros + "1"), rules));
  EXPECT_TRUE(agree(gzipped(""), gzipped_later(""), rules));
}

TEST(Unpacking, RejectsDamagedFilesAndBombs) {
  const std::string whole = gzipped(std::string(1 << 20, 'x'));
  EXPECT_FALSE(agree(whole, whole.substr(0, whole.size() / 2), {.path = "a", .unpack = true}));
  const Scratch scratch;
  const std::string a = scratch.file("a", whole);
  const std::string b = scratch.file("b", gzipped(std::string(1 << 20, 'y')));
  for (UnpackLimits limits : {UnpackLimits{1, 1 << 30, 1 << 30}, UnpackLimits{9, 1 << 20, 1 << 30},
                              UnpackLimits{9, 1 << 30, 1 << 20}}) {
    EXPECT_EQ(differing_members(a, b, scratch.path(), limits).error().code,
              core::ErrorCode::limit_exceeded);
  }
  EXPECT_EQ(scratch.names().size(), 2U);
}

TEST(IgnoredLines, OnlyGroupsNamedIgnoreAreMasks) {
  const core::JobOutput rules{
      .path = "a",
      .ignore_lines = {"^(?P<other>date)|(a)=(?P<ignore>[0-9]*) b=(?P<ignore>.)",
                       "c=(?P<ignore>.)"}};
  EXPECT_TRUE(agree("date 1\nc=1 a=1 b=2 d=3\n", "c=2 a= b=5 d=3\n", rules));
  EXPECT_FALSE(agree("a=1 b=2 d=3\n", "a=1 b=2 d=4\n", rules));
  EXPECT_FALSE(agree("c=1\n", "c=1\nc=1\n", rules));
}

TEST(IgnoredLines, MayDifferInNumberAndEncoding) {
  const core::JobOutput rules{.path = "a", .ignore_lines = {"^t=.*s$", "(x+x+)+y"}};
  EXPECT_TRUE(agree("t=1\xb5s\r\n1\n", "t=2s\nt=3s\n1\nt=4s", rules));
  const std::string hard(60'000, 'x');
  EXPECT_FALSE(agree(hard + "1\n", hard + "2\n", rules));
  const std::string long_line = "t=" + std::string(70'000, '0');
  EXPECT_FALSE(agree(long_line + "1s\n", long_line + "2s\n", rules));
}

}  // namespace
}  // namespace nexa::verify::compare::diagnosis_test
