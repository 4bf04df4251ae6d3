#include "formats/job/output_patterns.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "formats/job/job_file.hpp"
#include "tests/base/scratch.hpp"
#include "tests/formats/job/job_samples.hpp"

namespace nexa::formats::output_patterns_test {
namespace {

using Names = std::vector<std::string>;

TEST(OutputPatterns, MatchAsInAShell) {
  EXPECT_TRUE(job::glob_matches("*.csv", "a.csv"));
  EXPECT_FALSE(job::glob_matches("*.csv", "d/a.csv"));
  EXPECT_FALSE(job::glob_matches("*.csv", ".hidden.csv"));
  EXPECT_TRUE(job::glob_matches("frame-[0-9]?.png", "frame-1a.png"));
  EXPECT_TRUE(job::glob_matches("**/*.csv", "a.csv"));
  EXPECT_TRUE(job::glob_matches("d/**/*.csv", "d/e/f/a.csv"));
  EXPECT_FALSE(job::glob_matches("d/**", "d"));
  EXPECT_TRUE(job::glob_matches("a[1].txt", "a[1].txt"));
}

TEST(OutputPatterns, DoNotBacktrack) {
  std::string pattern;
  std::string name;
  for (int i = 0; i < 60; ++i) {
    pattern += "**/a/";
    name += "a/a/";
  }
  EXPECT_FALSE(job::glob_matches(pattern + "b", name + "c"));
  EXPECT_TRUE(job::glob_matches(pattern + "b", name + "b"));
}

TEST(OutputPatterns, ExpandToFilesDirectoriesAndLinksWithoutFollowingThem) {
  const base::testing::Scratch work;
  std::filesystem::create_directories(work.file("run1/deep"));
  for (const char* name : {"b.csv", "a.csv", "a[1].txt", "run1/deep/c.csv"}) {
    static_cast<void>(work.file(name, "1"));
  }
  std::filesystem::create_symlink("a.csv", work.file("link.csv"));
  std::filesystem::create_symlink("run1", work.file("run2"));
  EXPECT_EQ(*job::expand_glob(work.path(), "*.csv"), (Names{"a.csv", "b.csv", "link.csv"}));
  EXPECT_EQ(*job::expand_glob(work.path(), "**/c.csv"), Names{"run1/deep/c.csv"});
  EXPECT_EQ(*job::expand_glob(work.path(), "run?"), (Names{"run1", "run2"}));
  EXPECT_EQ(*job::expand_glob(work.path(), "*/deep"), (Names{"run1/deep", "run2"}));
  EXPECT_EQ(*job::expand_glob(work.path(), "a[1].txt"), Names{"a[1].txt"});
  EXPECT_EQ(*job::expand_glob(work.path(), "*.png"), Names{});
  EXPECT_FALSE(job::hash_job_outputs(work.path(), {{.path = "*.png"}}, 100));
  EXPECT_TRUE(job::hash_job_outputs(work.path(), {{.path = "*.png", .optional = true}}, 100));
}

TEST(OutputPatterns, TheClosestEntryApplies) {
  const std::vector<core::JobOutput> outputs{
      {.path = "d/time.log"}, {.path = "d/*.log"}, {.path = "d/t*"}, {.path = "d"}};
  EXPECT_EQ(job::output_for(outputs, "d/time.log")->index, 0U);
  EXPECT_EQ(job::output_for(outputs, "d/a.log")->index, 1U);
  EXPECT_EQ(job::output_for(outputs, "d/t.log")->index, 2U);
  EXPECT_EQ(job::output_for(outputs, "d/e/a.log")->index, 3U);
  EXPECT_FALSE(job::output_for(outputs, "e/a.log"));
}

std::string errors_of(const std::string& outputs) {
  base::Diagnostics diagnostics;
  static_cast<void>(decode_job(
      base::testing::source_of("name: a\nscript: b\noutputs: " + outputs + "\n"), diagnostics));
  return diagnostics.ok() ? "" : diagnostics.to_text();
}

TEST(OutputKeys, AreCheckedAtTheirPlace) {
  const auto expect = [](const std::string& outputs, const char* place, const char* message) {
    const std::string errors = errors_of(outputs);
    EXPECT_NE(errors.find(place), std::string::npos) << errors;
    EXPECT_NE(errors.find(message), std::string::npos) << errors;
  };
  expect("[{path: a, ignore_lines: [x, '(y']}]", ":3:39", "not a valid regular expression");
  expect(R"([{path: a, ignore_lines: ['(a)\1']}])", ":3:36", "no backreferences");
  expect("[{path: a, ignore_lines: ['(a{999}){999}']}]", ":3:36", "'(a{999}){999}'");
  expect("[{path: a, ignore_lines: ['a{999}b{999}c{999}']}]", ":3:36", "too complex");
  expect("[{path: a, compare: false, unpack: true}]", ":3:", "has no effect");
  expect("[{path: a, comparator: hdf5, unpack: true}]", ":3:", "works only with");
  expect("[{path: a, comparator: 'absrel:nan=reject', unpack: true}]", ":3:", "cannot apply");
  expect("['**/a/**/b/**/c/**/d/**']", ":3:", "more than 4 times");
  expect("[{path: a, compare: 0}]", ":3:", "must be true or false");
  EXPECT_EQ(errors_of("[d, {path: d/log, compare: false}]"), "");
}

TEST(OutputKeys, SurviveJsonAndAreAbsentByDefault) {
  base::Diagnostics diagnostics;
  const auto file =
      decode_job(base::testing::source_of("name: a\nscript: b\noutputs: [a]\n"), diagnostics);
  core::JobDescription job = file->job;
  EXPECT_NE(to_json(job).find(R"([{"path":"a","comparator":"exact","optional":false}])"),
            std::string::npos);
  job.outputs.push_back({.path = "b", .compare = false});
  job.outputs.push_back({.path = "c", .unpack = true, .ignore_lines = {"^x", "\\d"}});
  EXPECT_EQ(*parse_job_json(to_json(job), "job"), job);
}

}  // namespace
}  // namespace nexa::formats::output_patterns_test
