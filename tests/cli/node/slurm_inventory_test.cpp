#include "cli/node/slurm_inventory.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "formats/config/cluster_file.hpp"

namespace nexa::cli::slurm_inventory_test {
namespace {

/// The nodes of a cluster file that is made from the lines of sinfo and two ordinary nodes.
std::vector<core::VirtualNode> nodes_of_sinfo(const std::string& lines) {
  const auto entries = node_entries(lines + "z1|1|1024|(null)|\nz2|1|1024|(null)|\n", "centre");
  base::Diagnostics diagnostics;
  const auto cluster = formats::decode_cluster(
      {"name: lab\nslurm: {listen: 'head:7310', enrol: true}\nnodes:\n" + entries.value()},
      "cluster.yaml", tier::default_catalog(), diagnostics);
  EXPECT_TRUE(cluster) << diagnostics.to_text();
  return cluster ? cluster->nodes : std::vector<core::VirtualNode>{};
}

TEST(SlurmInventory, JoinsIdenticalNodesAndListsEachOnceWhateverItsPartitions) {
  const auto entries = node_entries(
      "c01|64|262144|(null)|(null)\nc01|64|262144|(null)|(null)\nfat|64|1048576|(null)|(null)\n"
      "c02|64|262144|(null)|avx512\nc02|64|262144|(null)|avx512\n",
      "centre");
  ASSERT_TRUE(entries);
  EXPECT_EQ(*entries,
            "  - name: \"c[01-02]\"\n    tier: cpu\n    owner: \"centre\"\n    cores: 64\n"
            "    memory: 256 GiB\n"
            "  - name: \"fat\"\n    tier: cpu\n    owner: \"centre\"\n    cores: 64\n"
            "    memory: 1 TiB\n");
}

TEST(SlurmInventory, ReadsTypeAndNumberOfGpusFromGres) {
  const auto nodes = nodes_of_sinfo(
      "g1|64|515000|gpu:a100:4(S:0,1),shard:16(S:0,1)|(null)\n"
      "g2|16|64000|gpu:rtx_3090:1(S:0),gpu:rtx_3080:2(S:1)|(null)\n"
      "g3|16|64000|gpu:2|(null)\n"
      "g4|16|64000|tmpdisk:100G|(null)\n");
  ASSERT_EQ(nodes.size(), 6U);
  std::string found;
  for (std::size_t i = 0; i < 4; ++i) {
    found += nodes[i].tier + ':' + nodes[i].gpu_type + ':' +
             std::to_string(nodes[i].capacity.gpus) + ' ';
  }
  EXPECT_EQ(found, "hpc:a100:4 consumer_gpu:rtx_3090:3 consumer_gpu:gpu:2 cpu::0 ");
  EXPECT_EQ(nodes[0].capacity.memory_kib, 515'000U << 10U);
}

TEST(SlurmInventory, TakesTierOwnerSiteAndRackFromFeatures) {
  const core::VirtualNode node =
      nodes_of_sinfo("a|8|8192|(null)|ib,nexa_tier_hpc,nexa_owner_ada,nexa_site_x,nexa_rack_7\n")
          .at(0);
  EXPECT_EQ(node.tier + ' ' + node.owner + ' ' + node.site + ' ' + node.rack, "hpc ada x 7");
}

TEST(SlurmInventory, AssumesAGibibytePerCpuWhereRealMemoryIsNotSet) {
  EXPECT_EQ(nodes_of_sinfo("a|8|1|(null)|(null)\n").at(0).capacity.memory_kib, 8U << 20U);
}

TEST(SlurmInventory, ProposesTiersOnlyWhereTheBuiltInOnesWouldMixKinds) {
  const std::string plain = "a|8|190000||\nb|8|256000||\ng|8|64000|gpu:a100:4|\n";
  EXPECT_EQ(*node_entries(plain, "x", true), *node_entries(plain, "x"));
  const std::string mixed =
      plain + "f|8|1048576||\nh|8|99000|gpu:H100-80:4|\nr|8|1|gpu:rtx4090:1|\n";
  base::Diagnostics diagnostics;
  const auto cluster =
      formats::decode_cluster({"name: lab\nslurm: {listen: 'h:1', enrol: true}\nnodes:\n" +
                               *node_entries(mixed, "x", true)},
                              "", tier::default_catalog(), diagnostics);
  ASSERT_TRUE(cluster) << diagnostics.to_text();
  std::string names;
  for (const tier::Tier& tier : cluster->catalog.tiers) names += tier.name + ' ';
  EXPECT_EQ(names, "standard mem_1024g gpu_rtx4090 gpu_a100 gpu_h100_80 ");
  EXPECT_EQ(tier::present_name(cluster->catalog, "hpc"), "gpu_a100");
}

TEST(SlurmInventory, RefusesOutputWithoutNodesOrSizes) {
  EXPECT_EQ(node_entries("\n", "centre").error().code, core::ErrorCode::not_found);
  EXPECT_EQ(node_entries("a|8+|1|(null)|(null)\n", "centre").error().code,
            core::ErrorCode::corrupt);
}

}  // namespace
}  // namespace nexa::cli::slurm_inventory_test
