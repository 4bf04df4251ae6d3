#include "cli/common/machine_nodes.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "daemon/state/cluster.hpp"
#include "formats/config/cluster_file.hpp"
#include "tests/base/scratch.hpp"
#include "tests/paths.hpp"

namespace nexa::cli::machine_nodes_test {
namespace {

constexpr std::uint64_t gib = 1U << 20U;
constexpr core::Resources server{.cores = 96, .gpus = 0, .memory_kib = 380 * gib + 12'345};
constexpr core::Resources laptop{.cores = 8, .gpus = 0, .memory_kib = 15 * gib + 678};

std::string shipped(const std::string& name = "local") {
  return base::testing::bytes_of(test_paths::source_dir() + "/configs/" + name + ".yaml");
}

core::JobDescription job_of(std::uint32_t cores, std::uint64_t memory_gib) {
  core::JobDescription job;
  job.resources.cores = cores;
  job.resources.memory_kib = memory_gib * gib;
  return job;
}

/// The last node's name, and how many nodes there are.
std::string nodes_in(const std::string& text) {
  base::Diagnostics diagnostics;
  const auto cluster =
      formats::decode_cluster({.file = text}, "", tier::default_catalog(), diagnostics);
  if (!cluster) return diagnostics.to_text();
  return cluster->nodes.back().name + " of " + std::to_string(cluster->nodes.size());
}

TEST(MachineNodes, ASmallJobChangesNothing) {
  EXPECT_EQ(with_machine_nodes(shipped(), job_of(2, 3), server), shipped());
}

TEST(MachineNodes, ThreeNodesShareTheMachineUnlessAJobNeedsMore) {
  EXPECT_EQ(nodes_in(with_machine_nodes(shipped(), job_of(8, 16), server)),
            "trusted-32c-129024m-2 of 14");
  EXPECT_EQ(nodes_in(with_machine_nodes(shipped(), job_of(64, 16), server)),
            "trusted-96c-389120m-2 of 14");
}

TEST(MachineNodes, AnArrayUsesTheCoresOfALargeMachineOnly) {
  core::JobDescription array = job_of(1, 1);
  array.array = core::JobArray{.first = 1, .last = 100, .step = 1};
  const std::string large = with_machine_nodes(shipped(), array, server);
  EXPECT_EQ(nodes_in(large), "trusted-32c-129024m-2 of 14");
  EXPECT_EQ(with_machine_nodes(large, array, laptop), shipped());
}

TEST(MachineNodes, AClusterThatMovesToAnotherMachineAcceptsItsNewNodes) {
  const std::string before = with_machine_nodes(shipped(), job_of(4, 8), server);
  const std::string after = with_machine_nodes(before, job_of(4, 8), laptop);
  EXPECT_EQ(nodes_in(after), "trusted-8c-15360m-2 of 14");
  EXPECT_EQ(with_machine_nodes(after, job_of(4, 8), server), before);
  daemon::Founded founded;
  founded.setup.file = before;
  const auto cluster = daemon::Cluster::found(founded, core::Time{}, nullptr);
  ASSERT_TRUE(cluster);
  EXPECT_TRUE((*cluster)->accepts({.file = after}));
}

TEST(MachineNodes, OtherClustersAndInvalidFilesStayAsTheyAre) {
  for (const std::string& text : {shipped("local-liar"), std::string("nodes:\n  - [")}) {
    EXPECT_EQ(with_machine_nodes(text, job_of(8, 16), server), text);
  }
}

}  // namespace
}  // namespace nexa::cli::machine_nodes_test
