#include "cli/doctor/doctor_features.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "base/os/run_program.hpp"
#include "base/text/name_list.hpp"
#include "cli/common/slurm_features.hpp"
#include "cli/common/slurm_nodes.hpp"
#include "cli/doctor/doctor_slurm_conf.hpp"

namespace nexa::cli {
namespace {

constexpr core::Duration longest_sinfo = core::seconds(5);

struct NodeInSlurm {
  std::vector<std::string> features;
  bool takes_replicas = false;  ///< it is in their partition
};

/// sinfo has a line for each partition of a node, and a star behind the default one.
std::map<std::string, NodeInSlurm> parse_sinfo(const std::string& text, const std::string& wanted) {
  std::map<std::string, NodeInSlurm> nodes;
  for (const std::string& line : items_of(text, '\n')) {
    std::istringstream words(line);
    std::string name;
    std::string partition;
    std::string features;
    words >> name;
    NodeInSlurm& node = nodes[name];
    words >> partition >> features;
    node.features = items_of(features, ',');
    if (partition.ends_with('*')) partition.pop_back();
    if (wanted.empty() || partition == wanted) node.takes_replicas = true;
  }
  return nodes;
}

Finding look_at_node_in_slurm(const core::VirtualNode& node, const NodeInSlurm& known,
                              bool has_sites) {
  const auto mend = [&node](const char* change) {
    return fmt::format("{} of {} in slurm.conf, on all machines, and run 'scontrol reconfigure'",
                       change, node.name);
  };
  // Without any of them, nexad selects nodes by name. Some, but not all, would mislead the plugins.
  // A cluster with a single site needs no feature for it.
  const bool has_any =
      std::any_of(known.features.begin(), known.features.end(),
                  [](const std::string& name) { return name.starts_with("nexa_"); });
  for (const std::string& feature :
       slurm_features(node.tier, node.owner, has_sites ? node.site : "", node.rack)) {
    const auto has = [&](const std::string& one) {
      return std::ranges::count(known.features, one) != 0;
    };
    if (!has_any || has(feature) ||
        (feature.starts_with("nexa_tier_") && has("nexa_declared_" + node.tier)))
      continue;
    return {Health::problem,
            fmt::format("node {} lacks the feature {} in Slurm", node.name, feature),
            mend("add it to Feature=") + "; if Slurm is right, run 'nexa cluster update'"};
  }
  if (known.takes_replicas) return {};
  return {Health::warning,
          fmt::format("{} is not in the replica partition and receives no sandboxed replicas",
                      node.name),
          "set 'slurm.partition' in the cluster file to a partition with all nodes"};
}

}  // namespace

Finding look_at_features(const formats::ClusterFile& cluster) {
  // Also those of partitions that are hidden from users.
  const auto answer =
      base::run_program({.words = {"sinfo", "--all", "--noheader", "--Node", "--format=%N %P %f"},
                         .folder = "",
                         .longest = longest_sinfo});
  if (!answer) return {Health::skipped, "cannot get the node features from sinfo", ""};
  const auto known = parse_sinfo(*answer, cluster.slurm ? cluster.slurm->partition : "");
  std::optional<Finding> warning;
  const bool has_sites = std::ranges::any_of(cluster.nodes, [&](const core::VirtualNode& node) {
    return node.site != cluster.nodes.front().site;
  });
  for (const core::VirtualNode& node : cluster.nodes) {
    const auto in_slurm = known.find(node.name);
    if (in_slurm == known.end()) {
      return {Health::problem, fmt::format("Slurm has no node '{}'", node.name),
              "remove it from the cluster file, or add it to slurm.conf"};
    }
    Finding finding = look_at_node_in_slurm(node, in_slurm->second, has_sites);
    if (finding.health == Health::problem) return finding;
    if (finding.health == Health::warning && !warning) warning = finding;
  }
  if (warning) return *warning;
  return {Health::ok,
          fmt::format("Slurm agrees with the cluster file on {} nodes", cluster.nodes.size()), ""};
}

Finding look_at_sizes(const formats::ClusterFile& cluster) {
  const auto sinfo = list_slurm_nodes();
  const auto nodes = sinfo ? parse_slurm_nodes(*sinfo) : sinfo.error();
  if (!nodes) return {Health::skipped, "cannot get the node sizes from sinfo", ""};
  std::map<std::string_view, const core::VirtualNode*> known;
  for (const core::VirtualNode& node : cluster.nodes) known[node.name] = &node;
  std::vector<std::string_view> differing;
  std::string first;
  std::size_t others = 0;
  for (const core::VirtualNode& in_slurm : *nodes) {
    const core::VirtualNode* const node = known[in_slurm.name];
    others += node == nullptr ? 1 : 0;
    const std::string text =
        node == nullptr ? ""
                        : changes_text(changed_keys(*node, as_in_slurm(cluster, *node, in_slurm)));
    if (text.empty()) continue;
    if (first.empty()) first = in_slurm.name + ": " + text;
    differing.emplace_back(in_slurm.name);
  }
  const std::string more = others == 0 ? "" : fmt::format("; nodes only in Slurm: {}", others);
  if (differing.empty()) return {Health::ok, "as in Slurm" + more, ""};
  return {Health::warning,
          fmt::format("Slurm differs from the cluster file on {} ({}){}",
                      base::compress_names(differing), first, more),
          "run 'nexa cluster update', and reload nexad"};
}

}  // namespace nexa::cli
