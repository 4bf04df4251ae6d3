#include "cli/node/tier_proposal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <tuple>

#include "core/bytes/bytes.hpp"
#include "formats/slurm/slurm_values.hpp"
#include "tier/catalog.hpp"

namespace nexa::cli {
namespace {

struct NodeKind {
  std::string name;
  std::uint8_t built_in = UINT8_MAX;      ///< the lowest built-in tier of its nodes
  std::uint64_t memory_kib = UINT64_MAX;  ///< the least, like the next
  std::uint32_t gpus = UINT32_MAX;
  std::vector<core::VirtualNode*> nodes{};
  std::vector<std::string> formerly{};
};

std::string gpu_tier_name(const std::string& type) {
  std::string name = type.empty() ? "gpu" : "gpu_";
  for (const unsigned char c : core::bytes_of(std::string_view(type).substr(0, 40)))
    name += std::isalnum(c) != 0 ? static_cast<char>(std::tolower(c)) : '_';
  return name;
}

/// Lowest first.
std::vector<NodeKind> kinds_among(std::vector<core::VirtualNode>& nodes,
                                  const tier::Catalog& built_in) {
  std::map<std::uint64_t, std::string> by_memory;
  for (const core::VirtualNode& node : nodes) {
    if (node.capacity.gpus == 0 && node.tier.empty()) by_memory[node.capacity.memory_kib];
  }
  std::uint64_t step = 0;
  std::string current = "standard";
  for (auto& [kib, name] : by_memory) {
    if (step == 0) step = kib;
    // RealMemory is a little below what is installed.
    if (10 * kib > 19 * step) current = fmt::format("mem_{}g", (step = kib) >> 20U);
    name = current;
  }
  std::map<std::string, NodeKind> by_name;
  for (core::VirtualNode& node : nodes) {
    std::string name = node.capacity.gpus == 0 ? by_memory[node.capacity.memory_kib]
                                               : gpu_tier_name(node.gpu_type);
    if (!node.tier.empty()) name = node.tier;
    NodeKind& kind = by_name.try_emplace(name, NodeKind{name}).first->second;
    kind.built_in =
        std::min(kind.built_in, tier::find_tier(built_in, name)
                                    .value_or(*tier::find_tier(built_in, built_in_tier(node)))
                                    .value);
    kind.memory_kib = std::min(kind.memory_kib, node.capacity.memory_kib);
    kind.gpus = std::min(kind.gpus, node.capacity.gpus);
    kind.nodes.push_back(&node);
  }
  std::vector<NodeKind> kinds;
  for (auto& [name, kind] : by_name) kinds.push_back(std::move(kind));
  std::ranges::stable_sort(kinds, {}, [](const NodeKind& kind) {
    return std::tuple(kind.built_in, kind.memory_kib, kind.gpus);
  });
  return kinds;
}

std::string tier_entry(const NodeKind& kind, bool is_lowest) {
  std::vector<std::string> conditions;
  if (kind.gpus != 0) {
    conditions.push_back(
        fmt::format("{}: {}", kind.built_in == 2 ? "datacenter_gpus" : "gpus", kind.gpus));
  }
  if (kind.memory_kib != 0)
    conditions.push_back(fmt::format("memory: {} MiB", kind.memory_kib / 1024 * 9 / 10));
  if (is_lowest || conditions.empty()) conditions = {"physical_cores: 1"};
  const std::string formerly =
      kind.formerly.empty() ? ""
                            : fmt::format("    formerly: [{}]\n", fmt::join(kind.formerly, ", "));
  return fmt::format(
      "  - name: {}\n{}    doc: \"Nodes like {}.\"\n    any_of: [{{name: {}, all_of: {{{}}}}}]\n",
      kind.name, formerly, kind.nodes.front()->name, is_lowest ? "any machine" : "as large",
      fmt::join(conditions, ", "));
}

}  // namespace

std::string built_in_tier(const core::VirtualNode& node) {
  std::vector<formats::GpuCount> gpus;
  if (node.capacity.gpus != 0) gpus.push_back({node.gpu_type, node.capacity.gpus});
  return formats::tier_by_gpus(gpus);
}

std::string propose_tiers(std::vector<core::VirtualNode>& nodes) {
  constexpr std::size_t most_tiers = 20;
  const tier::Catalog built_in = tier::default_catalog();
  std::vector<NodeKind> kinds = kinds_among(nodes, built_in);
  std::set<std::uint8_t> used;
  for (const NodeKind& kind : kinds) used.insert(kind.built_in);
  bool has_features = false;
  bool has_own = false;
  for (const core::VirtualNode& node : nodes) {
    has_features = has_features || !node.tier.empty();
    has_own = has_own || (!node.tier.empty() && !tier::find_tier(built_in, node.tier));
  }
  if (!has_own && (has_features || used.size() == kinds.size() || kinds.size() > most_tiers))
    return {};
  // Scripts that name a built-in tier get the same nodes.
  for (std::size_t rank = 0; rank < built_in.tiers.size(); ++rank) {
    const std::string& name = built_in.tiers[rank].name;
    const auto first =
        std::ranges::find_if(kinds, [&](const auto& one) { return one.built_in >= rank; });
    if (first != kinds.end() && std::ranges::count(kinds, name, &NodeKind::name) == 0)
      first->formerly.push_back(name);
  }
  std::string text =
      "# Proposed from the kinds of node. Check the order: a job may also run on all later "
      "tiers.\ntiers:\n";
  for (const NodeKind& kind : kinds) {
    for (core::VirtualNode* const node : kind.nodes) node->tier = kind.name;
    text += tier_entry(kind, &kind == &kinds.front());
  }
  return text;
}

}  // namespace nexa::cli
