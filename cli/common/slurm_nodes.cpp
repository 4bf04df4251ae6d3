#include "cli/common/slurm_nodes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>
#include <utility>

#include "base/os/slurm_command.hpp"
#include "base/text/values.hpp"
#include "core/policy_component.hpp"
#include "formats/slurm/slurm_values.hpp"
#include "tier/demotion.hpp"

namespace nexa::cli {
namespace {

std::string feature_value(std::string_view features, std::string_view prefix) {
  for (const std::string_view feature : core::split(features, ',')) {
    if (feature.starts_with(prefix) && base::is_name(feature.substr(prefix.size())))
      return std::string(feature.substr(prefix.size()));
  }
  return {};
}

std::vector<std::pair<const char*, std::string>> keys_of_node(const core::VirtualNode& node) {
  const auto quoted = [](const std::string& text) { return text.empty() ? "" : '"' + text + '"'; };
  const std::string gpu_memory =
      node.gpu_memory_mib == 0 ? "" : fmt::format(R"(, "memory": "{} MiB")", node.gpu_memory_mib);
  return {
      {"tier", quoted(node.tier)},
      {"owner", quoted(node.owner)},
      {"site", quoted(node.site)},
      {"rack", quoted(node.rack)},
      {"cores", std::to_string(node.capacity.cores)},
      {"memory",
       quoted(node.capacity.memory_kib == 0 ? "" : base::memory_text(node.capacity.memory_kib))},
      {"gpus", node.capacity.gpus == 0 ? ""
                                       : fmt::format(R"({{"type": "{}", "count": {}{}}})",
                                                     node.gpu_type.empty() ? "gpu" : node.gpu_type,
                                                     node.capacity.gpus, gpu_memory)},
      {"capabilities", node.capabilities.empty()
                           ? ""
                           : fmt::format(R"(["{}"])", fmt::join(node.capabilities, R"(", ")"))}};
}

}  // namespace

core::Result<std::string> list_slurm_nodes() {
  auto output = base::run_slurm_command(
      {"sinfo", "--all", "--local", "--Node", "--noheader", "--format=%N|%c|%m|%G|%f"});
  if (output) return output;
  return core::make_error(output.error().code, output.error().message,
                          "run this on a machine of the Slurm cluster, while slurmctld is up");
}

core::Result<std::vector<core::VirtualNode>> parse_slurm_nodes(std::string_view sinfo) {
  std::vector<core::VirtualNode> nodes;
  std::set<std::string_view> seen;  // a node has a line for each of its partitions
  for (const std::string_view line : core::split(sinfo, '\n')) {
    const auto fields = core::split(line, '|');
    if (fields.size() != 5 || !seen.insert(fields[0]).second) continue;
    const auto cpus = base::parse_integer(fields[1]);
    const auto memory_mib = base::parse_integer(fields[2]);
    if (!cpus || !memory_mib) {
      return core::make_error(core::ErrorCode::corrupt,
                              fmt::format("sinfo gives no size for the node {}", fields[0]));
    }
    core::VirtualNode& node = nodes.emplace_back();
    node.name = fields[0];
    node.tier = feature_value(fields[4], "nexa_declared_");
    if (node.tier.empty()) node.tier = feature_value(fields[4], "nexa_tier_");
    node.owner = feature_value(fields[4], "nexa_owner_");
    node.site = feature_value(fields[4], "nexa_site_");
    node.rack = feature_value(fields[4], "nexa_rack_");
    // Slurm's default RealMemory is 1 MiB, for sites that do not schedule memory.
    node.capacity = {static_cast<std::uint32_t>(*cpus), 0,
                     *memory_mib > 1 ? static_cast<std::uint64_t>(*memory_mib) << 10U : 0};
    const std::vector<formats::GpuCount> gpus = formats::gpus_in_gres(fields[3]);
    for (const formats::GpuCount& some : gpus) node.capacity.gpus += some.count;
    if (!gpus.empty() && base::is_name(gpus.front().type)) node.gpu_type = gpus.front().type;
  }
  if (!nodes.empty()) return nodes;
  return core::make_error(core::ErrorCode::not_found, "sinfo lists no nodes",
                          "add the nodes to a partition");
}

core::VirtualNode as_in_slurm(const formats::ClusterFile& cluster, core::VirtualNode node,
                              const core::VirtualNode& in_slurm) {
  using Node = core::VirtualNode;
  const core::Resources before = std::exchange(node.capacity, in_slurm.capacity);
  if (node.capacity.memory_kib == 0 || node.capacity.memory_kib >> 10U == before.memory_kib >> 10U)
    node.capacity.memory_kib = before.memory_kib;
  tier::follow_loss(cluster.catalog, cluster.trusted_ranks(), before, node.capacity, node);
  if (!in_slurm.gpu_type.empty() && in_slurm.gpu_type != node.gpu_type) node.gpu_memory_mib = 0;
  for (const auto label : {&Node::owner, &Node::site, &Node::rack, &Node::gpu_type}) {
    if (!(in_slurm.*label).empty()) node.*label = in_slurm.*label;
  }
  if (tier::find_tier(cluster.catalog, in_slurm.tier))
    node.tier = tier::present_name(cluster.catalog, in_slurm.tier);
  return node;
}

std::vector<KeyChange> changed_keys(const core::VirtualNode& from, const core::VirtualNode& to) {
  const auto before = keys_of_node(from);
  const auto after = keys_of_node(to);
  std::vector<KeyChange> changes;
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (before[i].second != after[i].second)
      changes.push_back({before[i].first, before[i].second, after[i].second});
  }
  return changes;
}

std::string changes_text(const std::vector<KeyChange>& changes) {
  std::string text;
  for (const auto& [key, from, to] : changes) {
    text += fmt::format("{}{} {} -> {}", text.empty() ? "" : ", ", key,
                        from.empty() ? "none" : from, to.empty() ? "none" : to);
  }
  std::erase(text, '"');
  return text;
}

}  // namespace nexa::cli
