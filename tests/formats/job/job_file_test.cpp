// The keys of a job file: what they mean, what they are by default, and what is refused.

#include "formats/job/job_file.hpp"

#include <gtest/gtest.h>

#include "base/text/rfc3339.hpp"
#include "tests/base/scratch.hpp"
#include "tests/formats/job/job_samples.hpp"

namespace nexa::formats::job_file_test {
namespace {

using base::testing::expect_one_error;
using base::testing::find_error;
using base::testing::source_of;
using testing::full_job;
using testing::good_job;
using testing::small_job;
using testing::wrong_job;

TEST(JobFile, HasADefaultForAllButNameProgramAndOutputs) {
  const core::JobDescription job = good_job(small_job());
  core::JobDescription expected;
  expected.name = "pi";
  expected.command = {"echo", "hi"};
  expected.outputs = {{"pi.txt", "exact", false}};
  EXPECT_EQ(job, expected);
  EXPECT_EQ(job.time_limit, core::seconds(3600));
  EXPECT_EQ(job.resources.cores, 1U);
  EXPECT_FALSE(job.network);
}

TEST(JobFile, ReadsEveryKeyOfTheProgram) {
  const core::JobDescription job = good_job(full_job());
  EXPECT_EQ(job.name, "heat");
  EXPECT_EQ(job.command, (std::vector<std::string>{"python3", "/input/heat.py", "0", ""}));
  ASSERT_TRUE(job.container);
  EXPECT_TRUE(job.container->image.starts_with("docker://docker.io/library/python@sha256:9f86"));
  const core::JobResources resources{.cores = 2,
                                     .gpus = 1,
                                     .gpu_type = "a100",
                                     .memory_kib = 1U << 20,
                                     .disk_kib = 64U << 10,
                                     .processes = 16,
                                     .files = 1000};
  EXPECT_EQ(job.resources, resources);
  EXPECT_EQ(job.tier, "consumer_gpu");
  EXPECT_EQ(job.capability, "avx512");
  EXPECT_EQ(job.time_limit, core::seconds(5400));
  EXPECT_TRUE(job.network);
  EXPECT_EQ(job.after, (std::vector<core::JobDependency>{{17}, {4}}));
  EXPECT_EQ(job.array, (core::JobArray{0, 90, 10}));
}

TEST(JobFile, ReadsEveryKeyOfFilesAndTerms) {
  const core::JobDescription job = good_job(full_job());
  ASSERT_EQ(job.inputs.size(), 3U);
  EXPECT_EQ(job.inputs[0], (core::JobInput{"heat.py", "heat.py", std::nullopt, false}));
  EXPECT_EQ(job.inputs[1].name, "grid.h5");
  ASSERT_TRUE(job.inputs[1].sha256);
  EXPECT_EQ(core::to_hex(*job.inputs[1].sha256), testing::hex_pin);
  EXPECT_EQ(job.inputs[2], (core::JobInput{"bin/judge", "tools/judge", std::nullopt, true}));
  const std::vector<core::JobOutput> outputs{{"log.txt", "exact", false},
                                             {"field.h5", "hdf5:rtol=1e-6", false},
                                             {"plots", "script:path=bin/judge", true}};
  EXPECT_EQ(job.outputs, outputs);
  const core::JobRedundancy& redundancy = job.redundancy;
  EXPECT_EQ(redundancy.policy, "adaptive");
  EXPECT_EQ(redundancy.max_error_results, 4U);
  EXPECT_EQ(redundancy.delay_bound, core::seconds(7200));
  EXPECT_EQ(redundancy.distinct, (std::vector<std::string>{"machine", "site"}));
  EXPECT_EQ(redundancy.hr, "uarch");
  EXPECT_EQ(job.money.max_price, core::Credits::from_micro(12'500'000));
  EXPECT_EQ(job.money.bounty, core::Credits::from_micro(1));
  EXPECT_EQ(job.money.sponsor, "lab");
  EXPECT_EQ(job.slurm, (core::JobSlurmWishes{"physics", "long", "spring", "matlab:2,x"}));
  ASSERT_TRUE(job.deadline);
  EXPECT_EQ(base::utc_text(*job.deadline), "2027-03-01T11:00:00Z");
  EXPECT_EQ(job.environment.front(), (std::pair<std::string, std::string>("A", "1")));
  EXPECT_EQ(job.environment.size(), 3U);
  EXPECT_EQ(job.tags.front().second, "ERC 1");
}

TEST(JobFile, TakesAScriptAsItIsWritten) {
  const auto job = good_job("name: a\nscript: |\n  set -e\n  seq 3 > x\noutputs: [x]\n");
  EXPECT_EQ(job.script, "set -e\nseq 3 > x\n");
  EXPECT_TRUE(job.command.empty());
}

TEST(JobFile, TakesADeadlineAsATimeOrAsATimeSpan) {
  EXPECT_EQ(good_job(small_job("deadline: 2d\n")).deadline_after, core::seconds(2 * 86'400));
  EXPECT_EQ(good_job(small_job("deadline: 1-02:00:00\n")).deadline_after, core::seconds(93'600));
  EXPECT_TRUE(good_job(small_job("deadline: 2027-03-01T12:00:00Z\n")).deadline);
  for (const char* wrong : {"2027-03-01", "2027-02-30T00:00:00Z", "2027-03-01T12:00:00",
                            "2027-03-01T12:00:00+25:00", "0000-01-01T00:00:00+01:00"}) {
    expect_one_error(wrong_job(small_job(std::string("deadline: ") + wrong + "\n")), 4, 11,
                     "'deadline' must be a time", "Z or a UTC offset");
  }
}

TEST(JobFile, KnowsWhereInputsAndTheTierStand) {
  base::Diagnostics diagnostics;
  const auto file = decode_job(source_of(full_job()), diagnostics);
  ASSERT_TRUE(file) << diagnostics.to_text();
  ASSERT_EQ(file->inputs.size(), 3U);
  EXPECT_EQ(file->inputs[0].line, 11);
  EXPECT_EQ(file->inputs[1].pointer, "/inputs/1/from");
  EXPECT_EQ(file->inputs[2].line, 13);
  EXPECT_EQ(file->tier.line, 7);
  EXPECT_EQ(file->whole.line, 1);
  base::Diagnostics later;
  later.add(file->inputs[1], "not there");
  EXPECT_NE(later.to_text().find("job.yaml:12:12: error: not there\n"), std::string::npos)
      << later.to_text();
}

TEST(JobFile, ReportsManyErrorsInOnePass) {
  const base::Diagnostics found = wrong_job(
      "nam: pi\n"                               // 1: unknown, and 'name' is missing
      "command: echo hi\n"                      // 2: a line for a shell
      "resources: {cores: 0, memroy: 1 GiB}\n"  // 3: two
      "time_limit: 90\n"                        // 4: no unit
      "inputs: [{from: \"https://example.org/x\"}]\n"
      "outputs: [../x, a/b, a]\n"
      "network: yes\n"
      "environment: {NEXA_JOB_ID: 1, 2X: b}\n"
      "array: 0-999999\n");
  find_error(found, 1, 1, "unknown key 'nam'");
  find_error(found, 1, 1, "missing key 'name'");
  const base::Diagnostic* command =
      find_error(found, 2, 10, "'command' must be a list of a program");
  ASSERT_NE(command, nullptr);
  EXPECT_NE(command->hint.find("script"), std::string::npos);
  find_error(found, 3, 20, "'resources.cores'");
  const base::Diagnostic* memory = find_error(found, 3, 23, "unknown key 'resources.memroy'");
  ASSERT_NE(memory, nullptr);
  EXPECT_EQ(memory->hint, "did you mean 'memory'?");
  EXPECT_EQ(memory->pointer, "/resources/memroy");
  find_error(found, 4, 13, "needs a unit");
  find_error(found, 5, 17, "has no sha256");
  find_error(found, 6, 11, "escapes its directory");
  find_error(found, 6, 17, "'a/b' is inside 'a'");
  const base::Diagnostic* network = find_error(found, 7, 10, "'network' must be true or false");
  ASSERT_NE(network, nullptr);
  EXPECT_EQ(network->hint, "write true");
  find_error(found, 8, 15, "reserved");
  find_error(found, 8, 31, "is not a valid environment variable name");
  find_error(found, 9, 8, "has 1000000 tasks; the limit is 100000");
  EXPECT_EQ(found.count(), 13U) << found.to_text();
}

TEST(JobFile, PointsWithACaret) {
  EXPECT_EQ(wrong_job(small_job("teir: hpc\n")).to_text(),
            "job.yaml:4:1: error: unknown key 'teir'\n"
            "   4 | teir: hpc\n"
            "     | ^~~~\n"
            "     = help: did you mean 'tier'?\n"
            "job.yaml: 1 error\n");
}

TEST(JobFile, WantsCommandOrScript) {
  expect_one_error(wrong_job("name: a\noutputs: [x]\n"), 1, 1, "neither 'command' nor 'script'",
                   "command: [");
  expect_one_error(wrong_job(small_job("script: echo\n")), 4, 9, "both 'command' and 'script'");
  // A command that cannot be read is no missing command.
  expect_one_error(wrong_job("name: a\noutputs: [x]\ncommand: 7\n"), 3, 10, "must be a list");
}

TEST(JobFile, SaysWhereKeysOfOtherSystemsBelong) {
  expect_one_error(wrong_job(small_job("cores: 2\n")), 4, 8, "belongs under 'resources'");
  expect_one_error(wrong_job(small_job("walltime: 2h\n")), 4, 11, "not a job key",
                   "did you mean 'time_limit'?");
  expect_one_error(wrong_job(small_job("depends_on: [1]\n")), 4, 13, "not a job key", "'after'");
  expect_one_error(wrong_job(small_job("image: x\n")), 4, 8, "belongs under 'container'");
}

TEST(JobFile, MustSayWhatTheResultIs) {
  expect_one_error(wrong_job("name: a\ncommand: [x]\n"), 1, 1, "missing key 'outputs'",
                   "[] compares only the exit status");
  EXPECT_TRUE(good_job("name: a\ncommand: [x]\noutputs: []\n").outputs.empty());
}

TEST(JobFile, TellsOfFilesThatCannotBeRead) {
  const base::testing::Scratch scratch;
  base::Diagnostics missing;
  const auto absent = load_job(scratch.file("none.yaml"), missing);
  ASSERT_FALSE(absent);
  EXPECT_EQ(absent.error().code, core::ErrorCode::not_found);
  base::Diagnostics folder;
  EXPECT_FALSE(load_job(scratch.path(), folder));
  EXPECT_NE(folder.to_text().find("is a directory"), std::string::npos);
}

}  // namespace
}  // namespace nexa::formats::job_file_test
