#include "cli/node/slurm_inventory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "base/text/name_list.hpp"
#include "base/text/values.hpp"
#include "base/yaml/codec.hpp"
#include "core/policy_component.hpp"
#include "formats/slurm/slurm_values.hpp"

namespace nexa::cli {

namespace {

std::string feature_value(std::string_view features, std::string_view prefix,
                          std::string fallback) {
  for (const std::string_view feature : core::split(features, ',')) {
    if (feature.starts_with(prefix)) return std::string(feature.substr(prefix.size()));
  }
  return fallback;
}

/// All of an entry but its name.
core::Result<std::string> node_properties(const std::vector<std::string_view>& fields,
                                          const std::string& owner) {
  const auto cpus = base::parse_integer(fields[1]);
  const auto memory_mib = base::parse_integer(fields[2]);
  if (!cpus || !memory_mib) {
    return core::make_error(core::ErrorCode::corrupt,
                            fmt::format("sinfo gives no size for the node {}", fields[0]));
  }
  const std::vector<formats::GpuCount> gpus = formats::gpus_in_gres(fields[3]);
  std::string text =
      fmt::format("    tier: {}\n    owner: \"{}\"\n",
                  feature_value(fields[4], "nexa_tier_", formats::tier_by_gpus(gpus)),
                  feature_value(fields[4], "nexa_owner_", owner));
  for (const std::string key : {"site", "rack"}) {
    const std::string value = feature_value(fields[4], "nexa_" + key + '_', "");
    if (!value.empty()) text += fmt::format("    {}: \"{}\"\n", key, value);
  }
  // Slurm's default RealMemory is 1 MiB, for sites that do not schedule memory.
  constexpr std::int64_t assumed_mib_per_cpu = 1024;
  const std::int64_t mib = *memory_mib > 1 ? *memory_mib : *cpus * assumed_mib_per_cpu;
  text += fmt::format("    cores: {}\n    memory: {}\n", *cpus,
                      base::memory_text(static_cast<std::uint64_t>(mib) << 10U));
  if (gpus.empty()) return text;
  std::uint64_t count = 0;
  for (const formats::GpuCount& some : gpus) count += some.count;
  const std::string type = base::is_name(gpus.front().type) ? gpus.front().type : "gpu";
  return text + fmt::format("    gpus: {{type: \"{}\", count: {}}}\n", type, count);
}

}  // namespace

core::Result<std::string> node_entries(std::string_view sinfo, const std::string& owner) {
  std::vector<std::pair<std::string, std::vector<std::string_view>>> groups;
  std::set<std::string_view> seen;  // a node has a line for each of its partitions
  for (const std::string_view line : core::split(sinfo, '\n')) {
    const auto fields = core::split(line, '|');
    if (fields.size() != 5 || !seen.insert(fields[0]).second) continue;
    const auto properties = node_properties(fields, owner);
    if (!properties) return properties.error();
    auto group = std::find_if(groups.begin(), groups.end(),
                              [&](const auto& one) { return one.first == *properties; });
    if (group == groups.end()) group = groups.insert(group, {*properties, {}});
    group->second.push_back(fields[0]);
  }
  if (groups.empty()) {
    return core::make_error(core::ErrorCode::not_found, "sinfo lists no nodes",
                            "add the nodes to a partition");
  }
  std::string text;
  for (const auto& [properties, names] : groups) {
    text += fmt::format("  - name: \"{}\"\n{}", base::compress_names(names), properties);
  }
  return text;
}

}  // namespace nexa::cli
