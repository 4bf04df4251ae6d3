// Jobspecs of Flux. The forms are those of RFC 25; what they mean here can be read off the
// expectations.

#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "formats/job/job_file.hpp"
#include "tests/formats/job/job_samples.hpp"

namespace nexa::formats::job_flux_test {
namespace {

using base::testing::expect_one_error;
using base::testing::find_error;
using base::testing::source_of;
using testing::good_job;
using testing::wrong_job;

/// A jobspec of one task with two cores, with the parts that a test is about.
std::string jobspec(const std::string& resources, const std::string& count,
                    const std::string& system, const std::string& user = {}) {
  return "version: 1\n"
         "resources: [" +
         resources +
         "]\n"
         "tasks: [{command: [app, \"it's\"], slot: task, count: {" +
         count +
         "}}]\n"
         "attributes:\n"
         "  system: {" +
         system + "}\n" + (user.empty() ? "" : "  user: {" + user + "}\n");
}

const std::string two_cores = "{type: slot, count: 1, label: task, with: [{type: core, count: 2}]}";

std::string with_system(const std::string& system) {
  return jobspec(two_cores, "per_slot: 1", system);
}

TEST(FluxJobspec, PrintsItsResultUnlessItSaysOtherwise) {
  const core::JobDescription job = good_job(with_system("duration: 90"));
  EXPECT_EQ(job.name, "app");
  EXPECT_EQ(job.script, "exec 'app' 'it'\\''s' > stdout.txt\n");
  EXPECT_TRUE(job.command.empty());
  EXPECT_EQ(job.outputs, (std::vector<core::JobOutput>{{"stdout.txt", "exact", false}}));
  EXPECT_EQ(job.time_limit, core::seconds(90));
  EXPECT_EQ(job.resources.cores, 2U);
}

TEST(FluxJobspec, IsReadFromJsonAsFluxPrintsIt) {
  const core::JobDescription job = good_job(
      R"({"resources": [{"type": "slot", "count": 1, "with": [{"type": "core", "count": 1}],)"
      R"( "label": "task"}], "tasks": [{"command": ["/usr/bin/hostname"], "slot": "task",)"
      R"( "count": {"per_slot": 1}}], "attributes": {"system": {"duration": 60.0,)"
      R"( "environment": {}}}, "version": 1})");
  EXPECT_EQ(job.name, "hostname");
  EXPECT_EQ(job.time_limit, core::seconds(60));
}

TEST(FluxJobspec, IsReadAsTheSubmittingCommandWritesIt) {
  const core::JobDescription job = good_job(
      R"({"resources": [{"type": "slot", "count": 1, "with": [{"type": "core", "count": 2}],)"
      R"( "label": "task"}], "tasks": [{"command": ["./app", "input.dat"], "slot": "task",)"
      R"( "count": {"per_slot": 1}}], "attributes": {"system": {"duration": 0,)"
      R"( "environment": {"LANG": "C", "OLDPWD": ""}, "cwd": "/home/me/my runs",)"
      R"( "shell": {"options": {"rlimit": {"cpu": -1, "fsize": -1, "stack": 8388608,)"
      R"( "nproc": 127306, "as": 18446744073709551615}}}}}, "version": 1})");
  EXPECT_EQ(job.name, "app");
  EXPECT_EQ(job.time_limit, core::JobDescription{}.time_limit);
  EXPECT_EQ(job.environment,
            (std::vector<std::pair<std::string, std::string>>{{"LANG", "C"}, {"OLDPWD", ""}}));
  EXPECT_EQ(job.resources.cores, 2U);
}

TEST(FluxJobspec, AddsUpSlots) {
  const core::JobDescription job = good_job(
      jobspec("{type: node, count: 1, with: [{type: slot, count: 4, label: task, exclusive: true, "
              "with: [{type: core, count: 2}, {type: gpu, count: 1}]}]}",
              "total: 1", "duration: 1.5h"));
  EXPECT_EQ(job.resources.cores, 8U);
  EXPECT_EQ(job.resources.gpus, 4U);
  EXPECT_EQ(job.time_limit, core::seconds(5400));
}

std::string slots_of(int slots, int cores, int gpus = 0) {
  return "{type: slot, count: " + std::to_string(slots) +
         ", label: task, with: [{type: core, count: " + std::to_string(cores) + '}' +
         (gpus == 0 ? "" : ", {type: gpu, count: " + std::to_string(gpus) + '}') + "]}";
}

std::string four_nodes_with(const std::string& slots) {
  return "{type: node, count: 4, with: [" + slots + "]}";
}

TEST(FluxJobspec, OfSeveralTasksOrNodesIsANativeJob) {
  struct Case {
    std::string resources;
    std::string count;
    std::array<std::uint32_t, 4> nodes_tasks_cores_gpus;
    std::string srun;
  };
  // The shapes of the example and of the use cases 1.1 to 2.4 in RFC 25.
  const std::vector<Case> cases{
      {four_nodes_with(slots_of(1, 2)), "per_slot: 1", {4, 4, 2, 0}, "'--ntasks=4'"},
      {four_nodes_with(slots_of(1, 1)), "per_slot: 1", {4, 4, 1, 0}, "'--ntasks=4'"},
      {four_nodes_with(slots_of(1, 1)), "total: 5", {4, 4, 1, 0}, "'--ntasks=5' '--overcommit'"},
      {slots_of(10, 2), "per_slot: 1", {0, 10, 2, 0}, "'--ntasks=10'"},
      {slots_of(10, 2, 1), "per_slot: 1", {0, 10, 2, 1}, "'--ntasks=10'"},
      {four_nodes_with(slots_of(4, 1, 1)), "per_slot: 1", {4, 16, 1, 1}, "'--ntasks=16'"}};
  for (const Case& one : cases) {
    SCOPED_TRACE(one.resources);
    const core::JobDescription job = good_job(jobspec(
        one.resources, one.count, "duration: 3600., cwd: /home/me, environment: {HOME: /home/me}"));
    const core::JobResources& has = job.resources;
    EXPECT_TRUE(job.is_native());
    EXPECT_EQ(job.name, "app");
    EXPECT_EQ((std::array{has.nodes, has.tasks, has.cores, has.gpus}), one.nodes_tasks_cores_gpus);
    EXPECT_EQ(job.script,
              "set -o pipefail\n'srun' " + one.srun + " 'app' 'it'\\''s' | sort > stdout.txt\n");
    EXPECT_EQ(job.time_limit, core::seconds(3600));
  }
}

TEST(FluxJobspec, OfAnExclusiveNodeIsANativeJob) {
  const core::JobDescription job =
      good_job(jobspec("{type: node, count: 1, exclusive: true, with: [" + two_cores + "]}",
                       "total: 1", "duration: 9"));
  EXPECT_TRUE(job.is_native());
  EXPECT_TRUE(job.resources.exclusive);
  EXPECT_FALSE(good_job(with_system("duration: 9")).is_native());
}

TEST(FluxJobspec, TakesOverWhatTheSystemIsTold) {
  const core::JobDescription job = good_job(
      with_system("duration: 90.5, cwd: /work, environment: {A: 1, SHELL: ~, HOSTNAME: null}, "
                  "dependencies: [{scheme: afterok, value: 17}, {scheme: afterok, value: \"18\"}], "
                  "constraints: {properties: [avx512]}, job: {name: my job, project: x}"));
  EXPECT_EQ(job.time_limit, core::Duration{90'500'000});
  EXPECT_EQ(job.name, "my-job");
  EXPECT_EQ(job.environment, (std::vector<std::pair<std::string, std::string>>{{"A", "1"}}));
  EXPECT_EQ(job.after, (std::vector<core::JobDependency>{{17}, {18}}));
  EXPECT_EQ(job.capability, "avx512");
  EXPECT_EQ(job.tags, (std::vector<std::pair<std::string, std::string>>{{"project", "x"}}));
}

TEST(FluxJobspec, IsCompletedByOurKeys) {
  const core::JobDescription job =
      good_job(jobspec(two_cores, "per_slot: 1", "duration: 10",
                       "grant: 7, nexa: {outputs: [a.h5], tier: hpc, resources: {memory: 2 GiB}, "
                       "redundancy: {min_quorum: 3}, inputs: [x.py], tags: {by: me}}"));
  EXPECT_EQ(job.command, (std::vector<std::string>{"app", "it's"}));
  EXPECT_EQ(job.outputs.at(0).path, "a.h5");
  EXPECT_EQ(job.tier, "hpc");
  EXPECT_EQ(job.resources.cores, 2U);
  EXPECT_EQ(job.resources.memory_kib, 2U << 20);
  EXPECT_EQ(job.redundancy.min_quorum, 3U);
  EXPECT_EQ(job.tags.size(), 2U);
}

TEST(FluxJobspec, PlacesErrorsOfOurKeys) {
  const base::Diagnostics found =
      wrong_job(jobspec(two_cores, "per_slot: 1", "duration: 10, environment: {NEXA_X: 1}",
                        "nexa: {outputs: [../a], tierr: hpc, inputs: [\"https://h/x\"]}"));
  const base::Diagnostic* output = find_error(found, 6, 27, "escapes its directory");
  ASSERT_NE(output, nullptr);
  EXPECT_EQ(output->pointer, "/attributes/user/nexa/outputs/0");
  find_error(found, 6, 34, "unknown key 'attributes.user.nexa.tierr'");
  find_error(found, 6, 55, "has no sha256");
  find_error(found, 5, 40, "reserved");
  EXPECT_EQ(found.count(), 4U) << found.to_text();
}

TEST(FluxJobspec, IsRefusedWhereAJobHereCannotFollow) {
  const auto only = [](const std::string& text, std::string_view message, std::string_view hint) {
    const base::Diagnostics found = wrong_job(text);
    ASSERT_EQ(found.count(), 1U) << found.to_text();
    EXPECT_NE(found.entries()[0].message.find(message), std::string::npos) << found.to_text();
    EXPECT_NE(found.entries()[0].hint.find(hint), std::string::npos) << found.to_text();
    EXPECT_GE(found.entries()[0].line, 1);
  };
  only(jobspec(two_cores, "total: 1, per_slot: 1", "duration: 9"), "either 'per_slot' or 'total'",
       "per_slot: 1");
  only(with_system("duration: -1"), "number of seconds", "");
  only(with_system("duration: 9, queue: batch"), "'attributes.system.queue' is not supported", "");
  only(with_system("duration: 9, shell: {options: {signal: {signum: 10}}}"),
       "options.signal' is not supported", "");
  only(with_system("duration: 9, shell: {options: {mpi: none}}"), "unknown key", "");
  only(with_system("duration: 9, constraints: {not: [{properties: [a]}]}"), "not' is not supported",
       "capability");
  only(with_system("duration: 9, dependencies: [{scheme: afterany, value: 4}]"), "must be afterok",
       "");
  only(with_system("duration: 9, dependencies: [{scheme: afterok, value: f58x}]"), "job ID", "");
  only(jobspec(two_cores, "total: 1", "duration: 9", "deep: [1]"), "deep' is not supported", "tag");
}

TEST(FluxJobspec, FollowsTheGraphOfResources) {
  const auto message = [](const std::string& resources, std::string_view part) {
    const base::Diagnostics found = wrong_job(jobspec(resources, "total: 1", "duration: 9"));
    EXPECT_NE(found.to_text().find(part), std::string::npos) << found.to_text();
  };
  message("{type: core, count: 1}", "the first resource must be a node or a slot");
  message("{type: node, count: 1, with: [{type: core, count: 1}]}", "must contain one slot");
  message("{type: slot, count: 1, label: task, with: [{type: gpu, count: 1}]}",
          "the slot has no cores");
  message("{type: slot, count: 1, with: [{type: core, count: 1}]}", "the slot has no label");
  message("{type: slot, count: 1, label: task, with: [{type: node, count: 1}]}",
          "a slot cannot contain a node");
  message("{type: slot, count: 1000, label: task, with: [{type: core, count: 1000000}]}",
          "requests 1000000 on one node");
  message("{type: slot, count: 1000, label: task, with: [{type: core, count: 1000}]}",
          "requests 1000000 on one node");
  message("{type: slot, count: 0, label: task, with: [{type: core, count: 1}]}", "at least 1");
  message("{type: slot, count: 1, label: other, with: [{type: core, count: 1}]}",
          "no slot has the label 'task'");
  message("{type: slot, count: {min: 1}, label: task, with: [{type: core, count: 1}]}",
          "must be an integer");
  message("{type: memory, count: 1}", "must be node or slot or core or gpu");
  message("{type: slot, count: 1, unit: x, label: task, with: [{type: core, count: 1}]}",
          "does not apply to nodes");
  message(
      "{type: slot, count: 1, label: task, with: [{type: core, count: 1, with: [{type: gpu, "
      "count: 1}]}]}",
      "a core or a GPU cannot contain resources");
}

TEST(FluxJobspec, NeedsItsFourParts) {
  const base::Diagnostics found = wrong_job("tasks: []\nversion: 2\n");
  find_error(found, 1, 1, "missing key 'resources'");
  find_error(found, 1, 1, "missing key 'attributes'");
  find_error(found, 1, 8, "'tasks' is an empty list");
  find_error(found, 2, 10, "'version' must be");
  for (const char* text : {"attributes: x\n", "tasks: 1\n", "tasks: [x]\nattributes: {user: 1}\n",
                           "tasks: [{}]\nresources: [{}]\nattributes: {system: {}}\n"}) {
    EXPECT_GE(wrong_job(text).count(), 2U);
  }
}

}  // namespace
}  // namespace nexa::formats::job_flux_test
