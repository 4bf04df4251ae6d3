// The cluster file: what arrives, and where its errors point to.

#include "formats/config/cluster_file.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "tests/base/scratch.hpp"
#include "tests/base/yaml/yaml_helpers.hpp"
#include "tests/paths.hpp"

namespace nexa::formats::cluster_file_test {
namespace {

using base::testing::expect_one_error;
using base::testing::find_error;
using base::testing::source_of;
using core::Credits;
using core::VirtualFault;
using core::VirtualNode;

constexpr const char* small_cluster = R"(name: nexapod.local/lab
nodes:
  - name: cpu-[01-04]
    tier: cpu
    owner: lab-[1-2]
    rack: left,right
    memory: 2 GiB
  - name: liar
    tier: consumer_gpu
    owner: mallory
    site: annex
    host_class: x86-64-v3
    cores: 2
    memory: 4 GiB
    gpus: {type: rtx3080, count: 1}
    speed: 1.25
    price: 0.5
    stake: 20
    capabilities: [mpi]
    misbehaves: {as: colludes, probability: 0.25, group: 7}
  - name: big
    tier: hpc
    owner: centre
    memory: 1 TiB
validation: {trusted_tier: hpc, min_quorum: 3, target_nresults: 3}
welcome: 12.5
administrators: [ada, grace.h]
sponsors:
  - {name: foundation, amount: 1000, per_job: 5, per_user: 50}
)";

core::Result<ClusterFile> decode(const std::string& text, base::Diagnostics& diagnostics) {
  return decode_cluster({text}, "cluster.yaml", tier::default_catalog(), diagnostics);
}

/// The errors of the small cluster with `from` replaced by `to`.
base::Diagnostics errors_with(const std::string& from, const std::string& to) {
  std::string text = small_cluster;
  const std::size_t at = text.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  text.replace(at, from.size(), to);
  base::Diagnostics diagnostics;
  EXPECT_FALSE(decode(text, diagnostics)) << text;
  return diagnostics;
}

/// The errors of a cluster of two nodes whose line 4 is `extra`.
base::Diagnostics errors_of_two(const std::string& extra) {
  base::Diagnostics diagnostics;
  const std::string text =
      "name: two\nnodes:\n  - {name: 'n[1-2]', tier: cpu, owner: 'o[1-2]', memory: 1G}\n" + extra;
  EXPECT_FALSE(decode(text, diagnostics)) << text;
  return diagnostics;
}

TEST(ClusterFile, GivesNodesWithWhatTheirEntrySays) {
  base::Diagnostics diagnostics;
  const auto cluster = decode(small_cluster, diagnostics);
  ASSERT_TRUE(cluster) << diagnostics.to_text();
  EXPECT_EQ(cluster->name, "nexapod.local/lab");
  ASSERT_EQ(cluster->nodes.size(), 6U);

  VirtualNode second;
  second.name = "cpu-02";
  second.tier = "cpu";
  second.owner = "lab-2";
  second.site = "main";
  second.rack = "right";
  second.capacity = {1, 0, std::uint64_t{2} << 20};
  EXPECT_EQ(cluster->nodes[1], second);

  VirtualNode liar;
  liar.name = "liar";
  liar.tier = "consumer_gpu";
  liar.owner = "mallory";
  liar.site = "annex";
  liar.host_class = "x86-64-v3";
  liar.capacity = {2, 1, std::uint64_t{4} << 20};
  liar.gpu_type = "rtx3080";
  liar.speed_permille = 1250;
  liar.price_per_core_hour = Credits::from_micro(500'000);
  liar.stake = Credits::whole(20);
  liar.capabilities = {"mpi"};
  liar.misbehaviour = {VirtualFault::colludes, 250'000, 7, {}};
  EXPECT_EQ(cluster->nodes[4], liar);
}

TEST(ClusterFile, DealsOwnersAndRacksInTurn) {
  base::Diagnostics diagnostics;
  const auto cluster = decode(small_cluster, diagnostics);
  ASSERT_TRUE(cluster) << diagnostics.to_text();
  const char* owners[] = {"lab-1", "lab-2", "lab-1", "lab-2"};
  const char* racks[] = {"left", "right", "left", "right"};
  for (std::size_t i = 0; i < 4; ++i) {
    EXPECT_EQ(cluster->nodes[i].owner, owners[i]);
    EXPECT_EQ(cluster->nodes[i].rack, racks[i]);
  }
}

TEST(ClusterFile, GivesRulesMoneyAndPeople) {
  base::Diagnostics diagnostics;
  const auto cluster = decode(small_cluster, diagnostics);
  ASSERT_TRUE(cluster) << diagnostics.to_text();
  EXPECT_EQ(cluster->trusted_tier, "hpc");
  EXPECT_EQ(cluster->validation.min_quorum, 3U);
  EXPECT_EQ(cluster->welcome, Credits::from_micro(12'500'000));
  EXPECT_EQ(cluster->administrators, (std::vector<std::string>{"ada", "grace.h"}));
  const core::SponsorPurse purse{"foundation", Credits::whole(1000), Credits::whole(5),
                                 Credits::whole(50)};
  EXPECT_EQ(cluster->sponsors, std::vector<core::SponsorPurse>{purse});
}

TEST(ClusterFile, HasDefaultsThatTwoNodesOfTwoOwnersSatisfy) {
  base::Diagnostics diagnostics;
  const auto cluster =
      decode("name: two\nnodes:\n  - {name: 'n[1-2]', tier: cpu, owner: 'o[1-2]', memory: 1G}\n",
             diagnostics);
  ASSERT_TRUE(cluster) << diagnostics.to_text();
  EXPECT_EQ(cluster->policy.text, "fcfs+easy");
  EXPECT_EQ(cluster->trusted_tier, "");
  EXPECT_EQ(cluster->validation.rules(), validator::Redundancy{});
  EXPECT_EQ(cluster->credits, CreditSource{});
  EXPECT_TRUE(cluster->sponsors.empty());
  EXPECT_TRUE(cluster->administrators.empty());
  EXPECT_EQ(cluster->welcome, Credits{});
  EXPECT_EQ(cluster->nodes[0].misbehaviour, core::VirtualMisbehaviour{});
}

TEST(ClusterFile, NamesWhatIsMissingAndWhatIsUnknown) {
  base::Diagnostics diagnostics;
  EXPECT_FALSE(decode("{}", diagnostics));
  find_error(diagnostics, 1, 1, "missing key 'name'");
  find_error(diagnostics, 1, 1, "missing key 'nodes'");
  EXPECT_EQ(diagnostics.count(), 2U) << diagnostics.to_text();
  expect_one_error(errors_with("welcome:", "welcom:"), 26, 1, "unknown key 'welcom'", "'welcome'");
  expect_one_error(errors_with("    owner: mallory\n", ""), 8, 5, "missing key 'nodes[1].owner'");
  expect_one_error(errors_with("memory: 2 GiB", "memory: 2 GB"), 7, 13, "nodes[0].memory");
  expect_one_error(errors_with("cores: 2", "cores: 0"), 13, 12, "'nodes[1].cores' must be");
}

TEST(ClusterFile, ChecksNamesOfClusters) {
  for (const char* wrong : {"a//b", "/a", "a/", "a b", "a+b", "ä", "''", "[a]"}) {
    expect_one_error(errors_with("nexapod.local/lab", wrong), 1, 7, "'name' must be");
  }
  expect_one_error(
      errors_with("nexapod.local/lab", std::string(60, 'a') + '/' + std::string(60, 'b')), 1, 7,
      "'name' must be");
}

TEST(ClusterFile, ChecksHostLists) {
  expect_one_error(errors_with("cpu-[01-04]", "cpu-[04-01]"), 3, 11,
                   "is descending or has inconsistent zero padding");
  expect_one_error(errors_with("cpu-[01-04]", "cpu-[00001-20000]"), 3, 11, "more than 10000 names");
  expect_one_error(errors_with("lab-[1-2]", "lab-[1-5]"), 5, 12,
                   "cannot assign 5 owners to 4 nodes", "n[1-5]");
  expect_one_error(errors_with("site: annex", "site: annex-[1-2]"), 11, 11,
                   "cannot assign 2 sites to 1 node");
  expect_one_error(errors_with("name: liar", "name: cpu-03"), 8, 11,
                   "the node name 'cpu-03' is used twice, first at 3:11");
  expect_one_error(errors_with("name: liar", "name: m[1-9997]"), 8, 11,
                   "brings the total to 10001 nodes; the limit is 10000");
}

TEST(ClusterFile, KnowsTiersAndCapabilities) {
  expect_one_error(errors_with("tier: consumer_gpu", "tier: consumergpu"), 9, 11,
                   "unknown tier 'consumergpu'", "'consumer_gpu'");
  expect_one_error(errors_with("[mpi]", "[mpi, warp]"), 19, 25, "unknown capability 'warp'");
  expect_one_error(errors_with("trusted_tier: hpc", "trusted_tier: hcp"), 25, 28,
                   "unknown tier 'hcp'", "'hpc'");
}

TEST(ClusterFile, ChecksWhatGoesWithAMisbehaviour) {
  const std::string whole = "{as: colludes, probability: 0.25, group: 7}";
  expect_one_error(errors_with(whole, "{as: lying}"), 20, 22, "'nodes[1].misbehaves.as' must be");
  expect_one_error(errors_with(whole, "{as: none}"), 20, 22, "'nodes[1].misbehaves.as' must be");
  expect_one_error(errors_with(whole, "{probability: 1}"), 20, 5,
                   "missing key 'nodes[1].misbehaves.as'");
  expect_one_error(errors_with(whole, "{as: lies, group: 1}"), 20, 35,
                   "'nodes[1].misbehaves.group' does not apply to nodes with 'as: lies'",
                   "colludes");
  expect_one_error(errors_with(whole, "{as: flips, delay: 1s}"), 20, 36,
                   "'nodes[1].misbehaves.delay' does not apply to nodes with 'as: flips'", "slow");
  expect_one_error(errors_with(whole, "{as: slow}"), 20, 5,
                   "missing key 'nodes[1].misbehaves.delay'", "30s");
  expect_one_error(errors_with(whole, "{as: flips, probability: 0}"), 20, 42,
                   "'nodes[1].misbehaves.probability' must be");
}

TEST(ClusterFile, ReadsEachMisbehaviour) {
  const std::pair<const char*, VirtualFault> kinds[] = {{"lies", VirtualFault::lies},
                                                        {"flips", VirtualFault::flips},
                                                        {"slow, delay: 2s", VirtualFault::slow},
                                                        {"crashes", VirtualFault::crashes},
                                                        {"copies", VirtualFault::copies},
                                                        {"colludes", VirtualFault::colludes},
                                                        {"replays", VirtualFault::replays}};
  for (const auto& [text, fault] : kinds) {
    base::Diagnostics diagnostics;
    const auto cluster =
        decode(std::string("name: two\nnodes:\n  - {name: 'n[1-2]', tier: cpu, owner: 'o[1-2]', "
                           "memory: 1G, misbehaves: {as: ") +
                   text + "}}\n",
               diagnostics);
    ASSERT_TRUE(cluster) << diagnostics.to_text();
    EXPECT_EQ(cluster->nodes[1].misbehaviour.fault, fault);
    EXPECT_EQ(cluster->nodes[1].misbehaviour.probability_ppm, 1'000'000U);
    EXPECT_EQ(cluster->nodes[1].misbehaviour.delay,
              fault == VirtualFault::slow ? core::seconds(2) : core::Duration{});
  }
}

TEST(ClusterFile, RefusesRulesThatTheNodesCannotKeep) {
  // Outside of the trusted tier there are two labs and the liar.
  const base::Diagnostics owners =
      errors_with("min_quorum: 3, target_nresults: 3", "min_quorum: 4, target_nresults: 4");
  expect_one_error(owners, 25, 45, "need 4 distinct owners, but there are only 3 available",
                   "only arbitrate");
  EXPECT_EQ(owners.first_error().code, core::ErrorCode::unsatisfiable);
  expect_one_error(errors_with("trusted_tier: hpc", "trusted_tier: hpc, distinct: [site]"), 25, 43,
                   "need 3 distinct sites, but there are only 2 available");
  expect_one_error(errors_with("trusted_tier: hpc", "trusted_tier: cpu, distinct: [machine]"), 25,
                   43, "need 3 distinct nodes, but there are only 2 available", "add nodes,");
}

TEST(ClusterFile, PointsToTheNodesWhereNobodyWroteTheRules) {
  base::Diagnostics diagnostics;
  EXPECT_FALSE(
      decode("name: one\nnodes:\n  - {name: n, tier: cpu, owner: o, memory: 1G}\n", diagnostics));
  EXPECT_EQ(diagnostics.count(), 2U);
  find_error(diagnostics, 3, 3, "need 2 distinct nodes, but there is only 1 available");
  find_error(diagnostics, 3, 3, "need 2 distinct owners, but there is only 1 available");
}

TEST(ClusterFile, WantsNodesInTheTrustedTier) {
  expect_one_error(errors_of_two("validation: {trusted_tier: hpc}\n"), 4, 28,
                   "no node has the trusted tier 'hpc'", "tiers with nodes: cpu");
  expect_one_error(errors_of_two("validation: {policy: arbitrated}\n"), 4, 22,
                   "needs a trusted tier");
}

TEST(ClusterFile, WantsStakesThatReplicasCanLock) {
  expect_one_error(errors_of_two("credits: {stake_per_replica: 0.5}\n"), 3, 12,
                   "node 'n1' has a stake of 0.000000 credits, but each replica locks 0.500000");
}

TEST(ClusterFile, WantsNoStakeOfTrustedNodes) {
  std::string text = small_cluster;
  text.replace(text.find("    tier: cpu\n"), 14, "    tier: cpu\n    stake: 1\n");
  base::Diagnostics diagnostics;
  EXPECT_TRUE(decode(text + "credits: {stake_per_replica: 1}\n", diagnostics))
      << diagnostics.to_text();
}

TEST(ClusterFile, RefusesWhatOnlySimulationsKnow) {
  for (const char* key : {"answer_bits", "job_classes", "recognises_machines", "poco_trust",
                          "boinc_trusted_from", "comparator"}) {
    const base::Diagnostics errors = errors_of_two("validation: {" + std::string(key) + ": 1}\n");
    EXPECT_EQ(errors.count(), 1U) << errors.to_text();
    EXPECT_NE(errors.first_error().message.find("is valid only in simulations"), std::string::npos)
        << errors.to_text();
  }
  expect_one_error(errors_of_two("validation: {policy: iexec_poco}\n"), 4, 22,
                   "'validation.policy' must be");
  expect_one_error(errors_of_two("trusted_tier: hpc\n"), 4, 15,
                   "'trusted_tier' belongs under 'validation'", "validation: {trusted_tier");
}

TEST(ClusterFile, RefusesTwoSponsorsOfOneName) {
  expect_one_error(
      errors_of_two(
          "sponsors: [{name: a, amount: 1}, {name: b, amount: 1}, {name: a, amount: 2}]\n"),
      4, 63, "the sponsor 'a' is defined twice");
  expect_one_error(errors_of_two("sponsors: [{name: a, amount: 0}]\n"), 4, 30,
                   "'sponsors[0].amount' must be");
}

TEST(ClusterFile, TellsAllErrorsInOnePass) {
  std::string text = small_cluster;
  text.replace(text.find("tier: cpu"), 9, "tier: gpu");
  text.replace(text.find("cores: 2"), 8, "cores: x");
  text.replace(text.find("welcome: 12.5"), 13, "welcome: -1");
  base::Diagnostics diagnostics;
  EXPECT_FALSE(decode(text, diagnostics));
  EXPECT_EQ(diagnostics.count(), 3U) << diagnostics.to_text();
}

TEST(ClusterFile, ChecksItsPolicy) {
  expect_one_error(errors_of_two("policy: fcfs+eesy\n"), 4, 14, "unknown policy 'eesy'", "'easy'");
  expect_one_error(errors_of_two("policy: {order: easy}\n"), 4, 17,
                   "'easy' is not a valid order policy");
}

TEST(ClusterFile, NamesAPolicyFileBesideIt) {
  const base::testing::Scratch folder;
  std::string text = small_cluster;
  text.insert(text.find("nodes:"), "policy: tuned.yaml\n");
  const std::string file = folder.file("cluster.yaml", text);
  base::Diagnostics missing;
  EXPECT_FALSE(read_cluster_text(file, missing));
  EXPECT_NE(missing.to_text().find("cluster.yaml:2:9: error: no such file"), std::string::npos)
      << missing.to_text();

  const std::string tuned =
      folder.file("tuned.yaml", "name: tuned\norder: sjf\nbackfill: {name: easy, depth: 5}\n");
  base::Diagnostics diagnostics;
  const auto cluster = load_cluster(file, tier::default_catalog(), diagnostics);
  ASSERT_TRUE(cluster) << diagnostics.to_text();
  EXPECT_EQ(cluster->policy.text, "sjf+easy:depth=5");

  ASSERT_EQ(folder.file("tuned.yaml", "order: sjx\n"), tuned);
  EXPECT_FALSE(load_cluster(file, tier::default_catalog(), diagnostics));
  EXPECT_NE(diagnostics.to_text().find(tuned + ":1:8: error: unknown policy 'sjx'"),
            std::string::npos)
      << diagnostics.to_text();
}

TEST(ClusterFile, IsReadFromAFile) {
  const base::testing::Scratch folder;
  const std::string file = folder.file("cluster.yaml", small_cluster);
  base::Diagnostics diagnostics;
  const auto cluster = load_cluster(file, tier::default_catalog(), diagnostics);
  ASSERT_TRUE(cluster) << diagnostics.to_text();
  EXPECT_EQ(cluster->nodes.size(), 6U);

  EXPECT_FALSE(load_cluster(folder.file("empty.yaml", ""), tier::default_catalog(), diagnostics));
  EXPECT_EQ(diagnostics.first_error().where.file, folder.file("empty.yaml"));
}

TEST(ClusterFile, ThatIsAbsentIsNotFound) {
  base::Diagnostics diagnostics;
  const auto cluster =
      load_cluster("/nonexistent/cluster.yaml", tier::default_catalog(), diagnostics);
  ASSERT_FALSE(cluster);
  EXPECT_EQ(cluster.error().code, core::ErrorCode::not_found);
  EXPECT_EQ(diagnostics.count(), 1U);
}

ClusterFile bundled(const std::string& name) {
  base::Diagnostics diagnostics;
  auto cluster = load_cluster(test_paths::source_dir() + "/configs/" + name,
                              tier::default_catalog(), diagnostics);
  EXPECT_TRUE(cluster) << diagnostics.to_text();
  return cluster ? *cluster : ClusterFile{};
}

TEST(BundledClusters, AreHonestButForTheLiar) {
  const ClusterFile local = bundled("local.yaml");
  EXPECT_TRUE(std::all_of(local.nodes.begin(), local.nodes.end(), [](const VirtualNode& node) {
    return node.misbehaviour.fault == VirtualFault::none && node.capacity.gpus == 0;
  }));
  const ClusterFile with_liar = bundled("local-liar.yaml");
  EXPECT_EQ(std::count_if(with_liar.nodes.begin(), with_liar.nodes.end(),
                          [](const VirtualNode& node) {
                            return node.misbehaviour.fault != VirtualFault::none;
                          }),
            1);
  EXPECT_NE(local.name, with_liar.name);
}

TEST(BundledClusters, PayTheFirstJobsOfANewUser) {
  for (const char* name : {"local.yaml", "local-liar.yaml"}) {
    const ClusterFile cluster = bundled(name);
    EXPECT_GE(cluster.welcome, Credits::whole(100)) << name;
    EXPECT_FALSE(cluster.trusted_tier.empty()) << name;
  }
}

}  // namespace
}  // namespace nexa::formats::cluster_file_test
