// SPDX-License-Identifier: GPL-2.0-or-later
#include "plugins/slurm/scheduling/job_request.hpp"

#include <gtest/gtest.h>

#include "plugins/slurm/scheduling/settings.hpp"
#include "tests/base/scratch.hpp"

namespace nexa::slurm::scheduling::job_request_test {
namespace {

constexpr std::uint64_t mib = 1024;  // KiB

TEST(JobRequest, HasASlotForEachTaskOrForEachNode) {
  const core::Request tasks =
      request_of({.cpus = 12, .cpus_per_task = 3, .memory_mib = 100, .memory_is_per_cpu = true});
  EXPECT_EQ(tasks.slots, 4U);
  EXPECT_EQ(tasks.per_slot, (core::Resources{3, 0, 300 * mib}));
  const core::Request one_node =
      request_of({.may_use_more_nodes = false, .cpus = 12, .cpus_per_task = 3, .memory_mib = 100});
  EXPECT_EQ(one_node.slots, 1U);
  EXPECT_EQ(one_node.per_slot, (core::Resources{12, 0, 100 * mib}));
  const core::Request nodes = request_of({.nodes = 3, .cpus = 10});
  EXPECT_EQ(nodes.slots, 3U);
  EXPECT_EQ(nodes.per_slot.cores, 4U);
}

TEST(JobRequest, KeepsMemoryOfANodeTogether) {
  const core::Request request = request_of({.cpus = 4, .memory_mib = 100});
  EXPECT_EQ(request.slots, 1U);
  EXPECT_EQ(request.per_slot, (core::Resources{4, 0, 100 * mib}));
}

TEST(JobRequest, TakesWholeNodesAndWholeCores) {
  const core::Request exclusive = request_of({.nodes = 2, .cpus = 2, .is_exclusive = true});
  EXPECT_EQ(exclusive.sharing, core::Sharing::whole_nodes);
  EXPECT_EQ(exclusive.slots, 2U);
  const core::Request threads = request_of({.cpus = 3, .cpus_per_task = 3, .cpus_per_core = 2});
  EXPECT_EQ(threads.slots, 1U);
  EXPECT_EQ(threads.per_slot.cores, 4U);
}

TEST(JobRequest, HasItsGpus) {
  EXPECT_EQ(request_of({.gpus_per_node = "gres:gpu:2"}).per_slot.gpus, 2U);
  const core::Request spread = request_of({.nodes = 2, .cpus = 2, .gpus_per_job = "gres:gpu:a:3"});
  EXPECT_EQ(spread.per_slot.gpus, 2U);
  EXPECT_EQ(count_gpus("gres:gpu:tesla:2,gres:gpu:1,gres:shard:4,gres:gpu"), 4U);
  EXPECT_EQ(count_gpus("gpu:2(S:0-1),gpux:3"), 2U);
  EXPECT_EQ(count_gpus(""), 0U);
}

TEST(JobRequest, NeverAsksForNothing) {
  const core::Request request = request_of({.nodes = 0, .cpus = 0, .cpus_per_task = 0});
  EXPECT_EQ(request.slots, 1U);
  EXPECT_EQ(request.per_slot.cores, 1U);
}

TEST(SchedulingSettings, TakeAFormulaWithoutBlanks) {
  const SchedulingSettings settings = parse_scheduling_settings(
      "bf_interval=2,nexapod_policy=formula:key=(a*ln(limit)-ln(max(wait;60)));a=2.7+easy:order="
      "saf");
  EXPECT_EQ(settings.policies, "formula:key=(a*ln(limit)-ln(max(wait,60))),a=2.7+easy:order=saf");
  EXPECT_EQ(read_policies(settings).problem, "");
}

TEST(SchedulingSettings, AreWordsAmongSlurmsOwn) {
  const SchedulingSettings none = parse_scheduling_settings("bf_interval=2,xnexapod_policy=sjf");
  EXPECT_EQ(none.policies, "fcfs+easy");
  EXPECT_EQ(none.log, "");
  const SchedulingSettings all = parse_scheduling_settings(
      "nexapod_policy=sjf+easy:order=saf;depth=100,defer,nexapod_log=/var/log/events");
  EXPECT_EQ(all.policies, "sjf+easy:order=saf,depth=100");
  EXPECT_EQ(all.log, "/var/log/events");
  EXPECT_EQ(read_policies(all).text, "sjf+easy:order=saf,depth=100");
  const auto faulty = read_policies({.policies = "sjx", .log = ""});
  EXPECT_EQ(faulty.problem.find("nexapod_policy: unknown policy 'sjx'"), 0U);
}

TEST(SchedulingSettings, NameAPolicyFile) {
  const base::testing::Scratch folder;
  const std::string file = folder.file(
      "tuned.yaml",
      "provenance: {study: lab}\norder: {name: formula, key: a * ln(limit) - ln(wait + 60), a: 2.7}"
      "\nbackfill: easy\n");
  const SchedulingSettings settings = parse_scheduling_settings("defer,nexapod_policy=" + file);
  EXPECT_EQ(read_policies(settings).text, "formula:key=a * ln(limit) - ln(wait + 60),a=2.7+easy");
  ASSERT_EQ(folder.file("tuned.yaml", "backfill: easy\norder: sjx\n"), file);
  EXPECT_EQ(read_policies(settings).problem.find("nexapod_policy: " + file +
                                                 ":2: unknown policy 'sjx'; "),
            0U)
      << read_policies(settings).problem;
  const auto missing = read_policies({.policies = "/nonexistent/tuned.yaml", .log = ""});
  EXPECT_EQ(missing.problem, "nexapod_policy: no such file: '/nonexistent/tuned.yaml'");
}

}  // namespace
}  // namespace nexa::slurm::scheduling::job_request_test
