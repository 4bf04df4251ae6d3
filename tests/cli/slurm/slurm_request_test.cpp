#include "cli/slurm/slurm_request.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "cli/slurm/slurm_result.hpp"
#include "formats/job/job_file.hpp"

namespace nexa::cli::slurm_request_test {
namespace {

SlurmJob sample_slurm_job() {
  SlurmJob job;
  job.variables = {{"SLURM_JOB_ID", "12"},
                   {"SLURM_JOB_NAME", "my job"},
                   {"SLURM_CPUS_ON_NODE", "4"},
                   {"SLURM_MEM_PER_CPU", "100"},
                   {"SLURM_JOB_NUM_NODES", "1"},
                   {"SLURM_SPANK_NEXA_REDUNDANCY", "3"},
                   {"SLURM_SPANK_NEXA_OUTPUT", "out.txt,results/all"}};
  job.script = "/var/spool/slurmd/job00012/slurm_script";
  job.time_limit = "1-02:00:00";
  return job;
}

/// What nexad is asked for; fails the test if that is no job file.
core::JobDescription description_of_slurm_job(const SlurmJob& job) {
  const auto text = job_file_of(job);
  if (!text) {
    ADD_FAILURE() << text.error().message;
    return {};
  }
  base::Diagnostics diagnostics;
  const auto file =
      formats::decode_job(std::make_shared<const base::Source>("sbatch", *text), diagnostics);
  EXPECT_TRUE(file) << diagnostics.to_text();
  return file ? file->job : core::JobDescription{};
}

TEST(SlurmRequest, AsksForWhatTheJobHasInSlurm) {
  SlurmJob job = sample_slurm_job();
  job.arguments = {"--steps", "a \"b\"\n", ""};
  job.variables["SLURM_SPANK_NEXA_PRICE_CAP"] = "2.5";
  job.variables["SLURM_SPANK_NEXA_TIER"] = "hpc";
  job.variables["SLURM_JOB_ACCOUNT"] = "physics";
  job.variables["SLURM_JOB_QOS"] = "long";
  job.variables["SLURM_SPANK_NEXA_COMPARATOR"] = "absrel:rtol=1e-6,atol=1e-9";
  const core::JobDescription asked = description_of_slurm_job(job);
  EXPECT_EQ(asked.name, "my_job");
  ASSERT_EQ(asked.command.size(), 7U);
  EXPECT_EQ(std::vector<std::string>(asked.command.begin() + 4, asked.command.end()),
            job.arguments);
  EXPECT_EQ(asked.resources.cores, 4U);
  EXPECT_EQ(asked.resources.memory_kib, 400U << 10U);
  EXPECT_EQ(asked.time_limit, core::seconds(26 * 3600 - 120));
  EXPECT_EQ(asked.redundancy.target_nresults, 3U);
  EXPECT_EQ(asked.redundancy.min_quorum, 2U);
  EXPECT_EQ(asked.money.max_price, core::Credits::from_micro(2'500'000));
  EXPECT_EQ(asked.tier, "hpc");
  EXPECT_EQ(asked.slurm, (core::JobSlurmWishes{"physics", "long", "", ""}));
  ASSERT_EQ(asked.outputs.size(), 2U);
  EXPECT_EQ(asked.outputs[1].path, "results/all");
  EXPECT_EQ(asked.outputs[1].comparator, "absrel:rtol=1e-6,atol=1e-9");
}

TEST(SlurmRequest, ReplicasTakeLicensesConstraintAndExclusions) {
  SlurmJob job = sample_slurm_job();
  job.take_from_squeue("2:00:00|100M|matlab:1,idl|||(null)");
  const core::JobDescription asked = description_of_slurm_job(job);
  EXPECT_EQ(asked.time_limit, core::seconds(2 * 3600 - 120));
  EXPECT_EQ(asked.slurm, (core::JobSlurmWishes{"", "", "", "matlab:1,idl"}));
  job.take_from_squeue("2:00:00|100M|(null)|n[1-2],n7|n3|avx512|avx2");
  const core::JobSlurmWishes wishes = description_of_slurm_job(job).slurm;
  EXPECT_EQ(wishes.licenses, "");
  EXPECT_EQ(wishes.exclude, "n[1-2],n7");
  EXPECT_EQ(wishes.constraint, "avx512|avx2");
}

TEST(SlurmRequest, InputsKeepTheirPlacesBelowTheFolderOfTheUser) {
  SlurmJob job = sample_slurm_job();
  job.variables["SLURM_SPANK_NEXA_INPUT"] = "data/a.csv,./b,dir/,/big/c,../d";
  std::string names;
  for (const core::JobInput& input : description_of_slurm_job(job).inputs)
    names += input.name + ' ';
  EXPECT_EQ(names, "script files/data/a.csv files/b files/dir files/c files/d ");
}

TEST(SlurmRequest, WithoutOutputsTheResultIsWhatTheScriptPrints) {
  SlurmJob job = sample_slurm_job();
  job.variables.erase("SLURM_SPANK_NEXA_OUTPUT");
  const core::JobDescription asked = description_of_slurm_job(job);
  ASSERT_EQ(asked.outputs.size(), 1U);
  EXPECT_EQ(asked.outputs[0].path, printed_output);
  EXPECT_NE(asked.command[2].find(printed_output), std::string::npos);
}

core::Duration time_of_program(const std::string& time_of_job) {
  SlurmJob job = sample_slurm_job();
  job.time_limit = time_of_job;
  return description_of_slurm_job(job).time_limit;
}

TEST(SlurmRequest, TheHandOverIsAPartOfAllButShortTimeLimits) {
  for (const auto& [job, program] : {std::pair(1, 1), {8, 8}, {9, 8}, {10, 8}, {11, 9}, {30, 28}}) {
    EXPECT_EQ(time_of_program(std::to_string(job) + ":00"), std::chrono::minutes(program)) << job;
  }
}

TEST(SlurmRequest, TheWorkingFolderIsAPartOfAllButSmallMemories) {
  SlurmJob job = sample_slurm_job();
  for (const auto& [mib, left] : {std::pair(100U, 100U), {1100, 1024}, {4096, 3840}}) {
    job.variables["SLURM_MEM_PER_NODE"] = std::to_string(mib);
    EXPECT_EQ(description_of_slurm_job(job).resources.memory_kib, left << 10U) << mib;
  }
}

TEST(SlurmRequest, TheYearOfTheBackfillSchedulerIsNoTimeLimit) {
  EXPECT_EQ(time_of_program("365-00:00:00"), core::JobDescription{}.time_limit);
}

TEST(SlurmRequest, WhatSlurmDoesNotLimitHasTheUsualLimits) {
  SlurmJob job = sample_slurm_job();
  job.time_limit = "UNLIMITED";
  job.variables.erase("SLURM_MEM_PER_CPU");
  const core::JobDescription asked = description_of_slurm_job(job);
  EXPECT_EQ(asked.time_limit, core::JobDescription{}.time_limit);
  EXPECT_EQ(asked.resources.memory_kib, core::JobResources{}.memory_kib);
}

TEST(SlurmRequest, TasksOfAnArrayAreJobsOfTheirOwn) {
  SlurmJob job = sample_slurm_job();
  EXPECT_EQ(job.name(), "12");
  job.variables["SLURM_ARRAY_JOB_ID"] = "10";
  job.variables["SLURM_ARRAY_TASK_ID"] = "2";
  EXPECT_EQ(job.name(), "10_2");
  const auto environment = description_of_slurm_job(job).environment;
  ASSERT_EQ(environment.size(), 2U);
  EXPECT_EQ(environment[1], std::pair(std::string("SLURM_ARRAY_TASK_ID"), std::string("2")));
}

TEST(SlurmRequest, SandboxedReplicasRunOnOneNode) {
  for (const char* variable : {"SLURM_JOB_NUM_NODES", "SLURM_HET_SIZE"}) {
    SlurmJob job = sample_slurm_job();
    job.variables[variable] = "2";
    const auto text = job_file_of(job);
    ASSERT_FALSE(text);
    EXPECT_EQ(text.error().code, core::ErrorCode::unsupported);
  }
}

SlurmJob native_slurm_job() {
  SlurmJob job = sample_slurm_job();
  job.is_native = true;
  job.directories = {.directory = "/home/alice/run", .snapshot = "job-12", .writable = {}};
  job.variables.erase("SLURM_SPANK_NEXA_OUTPUT");
  job.variables["SLURM_JOB_NUM_NODES"] = "2";
  job.variables["SLURM_JOB_PARTITION"] = "batch";
  job.variables["SLURM_SPANK_NEXA_REQUEST"] = "time_limit=30 cpus=16 tasks=8";
  job.take_from_squeue("30:00|100M|(null)||n[1-2]|(null)");
  return job;
}

TEST(SlurmRequest, ANativeJobKeepsItsOwnRequestAndComparesAllItsFiles) {
  SlurmJob job = native_slurm_job();
  job.variables["SLURM_SPANK_NEXA_IGNORE"] = "*.log";
  const core::JobDescription asked = description_of_slurm_job(job);
  EXPECT_TRUE(asked.is_native());
  EXPECT_EQ(asked.native, job.directories);
  EXPECT_EQ(asked.resources.nodes, 2U);
  EXPECT_EQ(asked.resources.tasks, 8U);
  EXPECT_EQ(asked.resources.cores, 2U);
  EXPECT_EQ(asked.time_limit, std::chrono::minutes(30));
  EXPECT_EQ(asked.slurm.partition, "batch");
  EXPECT_EQ(asked.slurm.nodelist, "n[1-2]");
  EXPECT_EQ(asked.slurm.request, "time_limit=30 cpus=16 tasks=8");
  ASSERT_GE(asked.outputs.size(), 2U);
  EXPECT_EQ(asked.outputs.front(), core::JobOutput{.path = "."});
  EXPECT_EQ(asked.outputs.back(),
            (core::JobOutput{.path = "*.log", .optional = true, .compare = false}));
}

TEST(SlurmRequest, AnOptionThatReplicasCannotHonourIsRefused) {
  ASSERT_TRUE(check_options(native_slurm_job()));
  for (const std::string option : {"HETJOB", "CONTAINER", "BB", "BBF"}) {
    SlurmJob job = native_slurm_job();
    job.variables["SLURM_SPANK_NEXA_SBATCH_" + option] = "1";
    EXPECT_FALSE(job_file_of(job)) << option;
  }
  SlurmJob sandboxed = sample_slurm_job();
  sandboxed.variables["SLURM_SPANK_NEXA_WRITABLE"] = "/scratch";
  EXPECT_FALSE(job_file_of(sandboxed));
}

TEST(SlurmResult, TheExitStatusIsThatOfTheScript) {
  const auto status_of = [](const char* text) { return exit_status_of(Answered::parse(text)); };
  EXPECT_EQ(status_of(R"({"outcome":"accepted","replicas":[{"exit_status":3,
                          "failure":{"how":"exit_status"}}]})"),
            0);
  EXPECT_EQ(status_of(R"({"outcome":"failed","replicas":[
                          {"exit_status":3,"failure":{"how":"exit_status"}},{},
                          {"exit_status":0,"failure":{"how":"machine"}},
                          {"exit_status":3,"failure":{"how":"exit_status"}}]})"),
            3);
  EXPECT_EQ(status_of(R"({"outcome":"failed","replicas":[
                          {"exit_status":3,"failure":{"how":"exit_status"}},
                          {"exit_status":4,"failure":{"how":"exit_status"}}]})"),
            1);
  EXPECT_EQ(status_of(R"({"outcome":"cancelled","replicas":[]})"), 1);
}

}  // namespace
}  // namespace nexa::cli::slurm_request_test
