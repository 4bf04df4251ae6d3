#include "formats/config/study_file.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "tests/base/scratch.hpp"
#include "tests/base/yaml/yaml_helpers.hpp"

namespace nexa::formats::study_file_test {
namespace {

using base::testing::expect_one_error;
using base::testing::Scratch;
using base::testing::three_tiers;

constexpr const char* scenario = R"(name: study
scenario:
  workload: {synthetic: {jobs: 100}}
  platform: cores:10
  policy:
    order:
      tune:
        - saf
        - {name: formula, key: (a * limit), a: {tune: {from: 1, to: 1000, scale: log}}}
    backfill: {name: easy, order: {tune: [fcfs, sjf]}}
)";
constexpr const char* rest = R"(baselines: {FCFS: {policy: fcfs+easy}, SJF: {policy: sjf+easy}}
training: [{name: a, seeds: 2}, {name: b, platform: cores:20, seeds: 3}]
holdout: [{name: c}]
objectives: [{minimize: wait_s.mean}]
)";

struct Loaded {
  explicit Loaded(const std::string& text) : study(load(text)) {}

  core::Result<Study> load(const std::string& text) {
    return Study::load(scratch.file("study.yaml", text), three_tiers(), diagnostics);
  }

  Scratch scratch;
  base::Diagnostics diagnostics;
  core::Result<Study> study;
};

StudySetting at(std::vector<double> places) {
  return {.baseline = {}, .places = std::move(places)};
}

std::string policy_of(const Study& study, const StudySetting& setting, const StudyBlock& block) {
  base::Diagnostics diagnostics;
  const auto spec = study.scenario(setting, block, diagnostics);
  EXPECT_TRUE(spec) << diagnostics.to_text();
  return spec ? spec->policy.text : "";
}

TEST(StudyFile, FillsInWhatIsOpen) {
  const Loaded loaded(std::string(scenario) + rest);
  ASSERT_TRUE(loaded.study) << loaded.diagnostics.to_text();
  const Study& study = *loaded.study;
  ASSERT_EQ(study.open_values().size(), 3U);
  EXPECT_EQ(study.open_values()[1].name, "policy.order.a");
  const StudyBlock& block = study.training().front();
  EXPECT_EQ(policy_of(study, at({0, 0.5, 0}), block), "saf+easy:order=fcfs");
  EXPECT_EQ(policy_of(study, at({0.9, 0.5, 0.9}), block),
            "formula:key=(a * limit),a=31.62+easy:order=sjf");
  EXPECT_EQ(policy_of(study, {.baseline = 1, .places = {}}, block), "sjf+easy");
}

constexpr const char* without_policy = R"(name: study
scenario:
  workload: {synthetic: {jobs: 100}}
  platform: cores:10
)";

TEST(StudyFile, SearchesAnIntegerParameterOfAPolicyInWholeSteps) {
  const Loaded loaded(std::string(without_policy) +
                      "  policy: {backfill: {name: easy, depth: {tune: {from: 1, to: 10}}}}\n" +
                      rest);
  ASSERT_TRUE(loaded.study) << loaded.diagnostics.to_text();
  EXPECT_EQ(policy_of(*loaded.study, at({0.3}), loaded.study->training().front()), "easy:depth=4");
}

TEST(StudyFile, RefusesAnIntegerKeyWithoutAStepBeforeAnyRun) {
  const Loaded loaded(std::string(without_policy) +
                      "  validation: {policy: adaptive, distinct: [machine],\n"
                      "               newcomer_results: {tune: {from: 1, to: 10}}}\n"
                      "baselines: {twice: {validation: {policy: fixed, distinct: [machine]}}}\n"
                      "training: [{name: a}]\nholdout: [{name: b}]\n"
                      "objectives: [{minimize: wait_s.mean}]\n");
  ASSERT_FALSE(loaded.study);
  EXPECT_NE(loaded.diagnostics.to_text().find("3.865"), std::string::npos)
      << loaded.diagnostics.to_text();
}

TEST(StudyFile, RefusesAWideIntegerRangeWithoutAStepToo) {
  const Loaded loaded(std::string(without_policy) +
                      "  validation: {policy: adaptive, distinct: [machine],\n"
                      "               vest_results: {tune: {from: 0, to: 20000}}}\n"
                      "baselines: {twice: {validation: {policy: fixed, distinct: [machine]}}}\n"
                      "training: [{name: a}]\nholdout: [{name: b}]\n"
                      "objectives: [{minimize: wait_s.mean}]\n");
  ASSERT_FALSE(loaded.study);
  EXPECT_NE(loaded.diagnostics.to_text().find("0.3183"), std::string::npos)
      << loaded.diagnostics.to_text();
}

TEST(StudyFile, KnowsWhatHasNoSay) {
  const Loaded loaded(std::string(scenario) + rest);
  ASSERT_TRUE(loaded.study) << loaded.diagnostics.to_text();
  const Study& study = *loaded.study;
  using Values = std::vector<std::pair<std::string, std::string>>;
  EXPECT_EQ(study.values_at(std::vector<double>{0, 0.1, 0}),
            (Values{{"policy.order", "saf"}, {"policy.backfill.order", "fcfs"}}));
  const StudyBlock& block = study.training().front();
  EXPECT_EQ(study.identity(at({0, 0.1, 0}), block), study.identity(at({0.4, 0.9, 0}), block));
  EXPECT_NE(study.identity(at({0.6, 0.1, 0}), block), study.identity(at({0.6, 0.9, 0}), block));
  EXPECT_NE(study.identity(at({0, 0, 0}), block),
            study.identity(at({0, 0, 0}), study.training()[1]));
}

TEST(StudyFile, TakesBlocksOfAllInstancesInTurn) {
  const Loaded loaded(std::string(scenario) + rest);
  ASSERT_TRUE(loaded.study) << loaded.diagnostics.to_text();
  std::vector<std::string> names;
  std::vector<std::uint64_t> seeds;
  for (const StudyBlock& block : loaded.study->training()) {
    names.push_back(block.name);
    seeds.push_back(block.seed);
  }
  EXPECT_EQ(names, (std::vector<std::string>{"a 1/2", "b 1/3", "a 2/2", "b 2/3", "b 3/3"}));
  EXPECT_EQ(seeds, (std::vector<std::uint64_t>{1, 1, 2, 2, 3}));
  // What is judged must not be what was tuned on.
  const std::uint64_t seed = loaded.study->holdout().front().seed;
  EXPECT_EQ(std::count(seeds.begin(), seeds.end(), seed), 0);
}

TEST(StudyFile, CutsATraceIntoParts) {
  Scratch scratch;
  std::string trace;
  for (int job = 1; job <= 10; ++job) {
    trace += std::to_string(job) + " " + std::to_string(job * 10) +
             " -1 5 1 -1 -1 1 5 -1 1 1 1 -1 -1 -1 -1 -1\n";
  }
  static_cast<void>(scratch.file("trace.swf", trace));
  base::Diagnostics diagnostics;
  const std::string text = std::string(scenario) +
                           "baselines: {FCFS: {policy: fcfs+easy}}\n"
                           "training: [{name: t, workload: {file: trace.swf}, parts: {jobs: 3, "
                           "count: 2, skip: 1}}]\n"
                           "objectives: [{minimize: wait_s.mean}]\n";
  const auto study = Study::load(scratch.file("study.yaml", text), three_tiers(), diagnostics);
  ASSERT_TRUE(study) << diagnostics.to_text();
  ASSERT_EQ(study->training().size(), 2U);
  const auto spec =
      study->scenario({.baseline = 0, .places = {}}, study->training()[1], diagnostics);
  ASSERT_TRUE(spec) << diagnostics.to_text();
  EXPECT_EQ(spec->workload.skip, 4U);
  EXPECT_EQ(spec->workload.first, 3U);
}

TEST(StudyFile, CutsBlocksShortForTheSearch) {
  const Loaded loaded(std::string(scenario) + rest + "search: {prefix: 0.25}\n");
  ASSERT_TRUE(loaded.study) << loaded.diagnostics.to_text();
  const Study& study = *loaded.study;
  ASSERT_EQ(study.short_training().size(), study.training().size());
  EXPECT_EQ(study.short_training().front().prefix, 0.25);
  EXPECT_EQ(study.training().front().prefix, 1);
  const StudySetting setting{.baseline = 0, .places = {}};
  EXPECT_NE(study.identity(setting, study.short_training().front()),
            study.identity(setting, study.training().front()));
  EXPECT_TRUE(Loaded(std::string(scenario) + rest).study->short_training().empty());
}

TEST(StudyFile, WantsABoundInAConstraint) {
  const Loaded loaded(std::string(scenario) + rest + "constraints: [{figure: wait_s.max}]\n");
  expect_one_error(loaded.diagnostics, 15, 15, "'at_least' or 'times_default'");
  const Loaded empty(std::string(scenario) + rest + "search: {prefix: 0}\n");
  expect_one_error(empty.diagnostics, 15, 9, "'prefix' must be greater than 0");
}

TEST(StudyFile, KnowsWhenAFileHasChanged) {
  Loaded loaded(std::string(scenario) + rest);
  const std::string trace = "1 0 -1 5 1 -1 -1 1 5 -1 1 1 1 -1 -1 -1 -1 -1\n";
  std::string text = std::string(scenario) + rest;
  text.replace(text.find("{name: c}"), 9, "{name: c, workload: {file: trace.swf}}");
  const StudySetting setting = at({0, 0, 0});
  const auto identities = [&](const std::string& jobs) {
    static_cast<void>(loaded.scratch.file("trace.swf", jobs));
    const auto study = loaded.load(text);
    EXPECT_TRUE(study) << loaded.diagnostics.to_text();
    EXPECT_EQ(study->files().count("trace.swf"), 1U);
    return std::pair(study->identity(setting, study->training().front()),
                     study->identity(setting, study->holdout().front()));
  };
  const auto before = identities(trace);
  EXPECT_EQ(identities(trace), before);
  const auto after = identities(trace + trace);
  EXPECT_EQ(after.first, before.first);  // it does not read the file
  EXPECT_NE(after.second, before.second);
}

TEST(StudyFile, RefusesRunsThatAreTheSame) {
  std::string text = std::string(scenario) + rest;
  Loaded loaded(text);
  static_cast<void>(
      loaded.scratch.file("trace.swf", "1 0 -1 5 1 -1 -1 1 5 -1 1 1 1 -1 -1 -1 -1 -1\n"));
  text.replace(text.find("{name: c}"), 9, "{name: c, workload: {file: trace.swf}, seeds: 9}");
  EXPECT_FALSE(loaded.load(text));
  expect_one_error(loaded.diagnostics, 13, 11, "all seeds give the same run", "'parts'");
  Loaded drawn(std::string(scenario) +
               "baselines: {FCFS: {policy: fcfs+easy}}\n"
               "training: [{name: t, parts: {jobs: 3, count: 2}}]\n"
               "objectives: [{minimize: wait_s.mean}]\n");
  EXPECT_FALSE(drawn.study);
  EXPECT_NE(drawn.diagnostics.to_text().find("cannot use 'skip' with synthetic jobs"),
            std::string::npos);
}

TEST(StudyFile, TakesRangesOfPolicies) {
  const Loaded loaded(
      "name: study\nscenario:\n  workload: {synthetic: {}}\n  platform: cores:10\n"
      "  policy: {order: wfp3, backfill: {name: easy, depth: {tune: }}}\n" +
      std::string(rest));
  ASSERT_TRUE(loaded.study) << loaded.diagnostics.to_text();
  const OpenValue& depth = loaded.study->open_values().front();
  EXPECT_EQ(depth.step, 1);
  EXPECT_GT(depth.to, depth.from);
}

TEST(StudyFile, SaysWhereAChoiceIsWrong) {
  std::string text = std::string(scenario) + rest;
  text.replace(text.find("[fcfs, sjf]"), 11, "[fcfs, sfj]");
  const Loaded loaded(text);
  ASSERT_FALSE(loaded.study);
  EXPECT_EQ(loaded.diagnostics.entries().front().line, 10);
  EXPECT_NE(loaded.diagnostics.to_text().find("sfj"), std::string::npos);
}

TEST(StudyFile, SaysWhatABaselineLeavesOpen) {
  std::string text = std::string(scenario) + rest;
  text.replace(text.find("{policy: sjf+easy}"), 18, "{platform: cores:9}");
  const Loaded loaded(text);
  expect_one_error(loaded.diagnostics, 11, 45,
                   "'baselines.SJF' does not set the tuned key 'policy'");
}

TEST(StudyFile, WantsSomethingToBeOpen) {
  const Loaded loaded("name: study\nscenario: {workload: {synthetic: {}}, platform: cores:10}\n" +
                      std::string(rest));
  expect_one_error(loaded.diagnostics, 2, 11, "has no value to tune", "{tune: [a, b]}");
}

TEST(StudyFile, RefusesRangesWithoutSense) {
  for (const char* range : {"{from: 5, to: 1}", "{from: 0, to: 1, scale: log}", "{from: 1}", "[a]",
                            "{from: 1, to: 2, step: -1}", "high"}) {
    std::string text = std::string(scenario) + rest;
    constexpr std::string_view good = "{from: 1, to: 1000, scale: log}";
    text.replace(text.find(good), good.size(), range);
    const Loaded loaded(text);
    EXPECT_FALSE(loaded.study) << range;
    EXPECT_EQ(loaded.diagnostics.entries().front().line, 9) << loaded.diagnostics.to_text();
  }
}

TEST(OpenValue, WritesNumbersWithoutExponents) {
  OpenValue value;
  value.from = 0.00001;
  value.to = 10'000'000;
  value.is_logarithmic = true;
  EXPECT_EQ(value.text_at(0), "0.00001");
  EXPECT_EQ(value.text_at(0.5), "10");
  EXPECT_EQ(value.text_at(0.55), "39.81");
  EXPECT_EQ(value.text_at(1), "10000000");
  EXPECT_EQ(value.text_at(*value.place_of("39.81")), "39.81");
  EXPECT_FALSE(value.place_of("0"));
  EXPECT_FALSE(value.place_of("10h"));
  value = {};
  value.from = 0.1;
  value.to = 0.35;
  value.step = 0.1;
  value.unit = "h";
  EXPECT_EQ(value.text_at(0), "0.1h");
  EXPECT_EQ(value.text_at(0.5), "0.2h");
  EXPECT_EQ(value.text_at(1), "0.3h");
}

}  // namespace
}  // namespace nexa::formats::study_file_test
