#include "cli/node/slurm_inventory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "base/text/name_list.hpp"
#include "base/text/values.hpp"
#include "cli/common/slurm_nodes.hpp"
#include "cli/node/tier_proposal.hpp"

namespace nexa::cli {

namespace {

/// All of an entry but its name.
std::string node_properties(const core::VirtualNode& node) {
  std::string text = fmt::format("    tier: {}\n    owner: \"{}\"\n",
                                 node.tier.empty() ? built_in_tier(node) : node.tier, node.owner);
  if (!node.site.empty()) text += fmt::format("    site: \"{}\"\n", node.site);
  if (!node.rack.empty()) text += fmt::format("    rack: \"{}\"\n", node.rack);
  text += fmt::format("    cores: {}\n    memory: {}\n", node.capacity.cores,
                      base::memory_text(node.capacity.memory_kib));
  if (node.capacity.gpus == 0) return text;
  return text + fmt::format("    gpus: {{type: \"{}\", count: {}}}\n",
                            node.gpu_type.empty() ? "gpu" : node.gpu_type, node.capacity.gpus);
}

}  // namespace

core::VirtualNode with_assumptions(core::VirtualNode node, const std::string& owner) {
  constexpr std::uint64_t kib_per_cpu = std::uint64_t{1} << 20;
  if (node.capacity.memory_kib == 0) node.capacity.memory_kib = node.capacity.cores * kib_per_cpu;
  if (node.owner.empty()) node.owner = owner;
  return node;
}

core::Result<std::string> node_entries(std::string_view sinfo, const std::string& owner,
                                       bool proposes_tiers) {
  auto nodes = parse_slurm_nodes(sinfo);
  if (!nodes) return nodes.error();
  const std::string tiers = proposes_tiers ? propose_tiers(*nodes) : "";
  std::vector<std::pair<std::string, std::vector<std::string_view>>> groups;
  for (const core::VirtualNode& node : *nodes) {
    const std::string properties = node_properties(with_assumptions(node, owner));
    auto group = std::find_if(groups.begin(), groups.end(),
                              [&](const auto& one) { return one.first == properties; });
    if (group == groups.end()) group = groups.insert(group, {properties, {}});
    group->second.push_back(node.name);
  }
  std::string text;
  for (const auto& [properties, names] : groups) {
    text += fmt::format("  - name: \"{}\"\n{}", base::compress_names(names), properties);
  }
  return text + tiers;
}

}  // namespace nexa::cli
