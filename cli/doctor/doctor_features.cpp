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
#include "cli/common/slurm_features.hpp"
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

Finding look_at_node_in_slurm(const core::VirtualNode& node, const NodeInSlurm& known) {
  const auto mend = [&node](const char* change) {
    return fmt::format("{} of {} in slurm.conf, on all machines, and run 'scontrol reconfigure'",
                       change, node.name);
  };
  // Without any of them, nexad selects nodes by name. Some, but not all, would mislead the plugins.
  const bool has_any =
      std::any_of(known.features.begin(), known.features.end(),
                  [](const std::string& name) { return name.starts_with("nexa_"); });
  for (const std::string& feature : slurm_features(node.tier, node.owner, node.site, node.rack)) {
    if (!has_any || std::count(known.features.begin(), known.features.end(), feature) != 0)
      continue;
    return {Health::problem,
            fmt::format("node {} lacks the feature {} in Slurm", node.name, feature),
            mend("add it to Feature=")};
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
  for (const core::VirtualNode& node : cluster.nodes) {
    const auto in_slurm = known.find(node.name);
    if (in_slurm == known.end()) {
      return {Health::problem, fmt::format("Slurm has no node '{}'", node.name),
              "remove it from the cluster file, or add it to slurm.conf"};
    }
    Finding finding = look_at_node_in_slurm(node, in_slurm->second);
    if (finding.health == Health::problem) return finding;
    if (finding.health == Health::warning && !warning) warning = finding;
  }
  if (warning) return *warning;
  return {Health::ok,
          fmt::format("Slurm agrees with the cluster file on {} nodes", cluster.nodes.size()), ""};
}

}  // namespace nexa::cli
