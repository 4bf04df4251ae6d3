#include "cli/node/node_join_registration.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>
#include <vector>

#include "base/text/values.hpp"
#include "base/yaml/codec.hpp"
#include "cli/common/slurm_features.hpp"
#include "tier/gpu_class.hpp"

namespace nexa::cli {
namespace {

using core::ErrorCode;
using core::Result;
using Json = nlohmann::ordered_json;

/// What the cluster file says of a node must be a feature of it in Slurm as well, where commas,
/// brackets and the signs of expressions have a meaning.
Result<void> check_names(const std::string& node, const NodeClaims& claims) {
  std::vector<std::pair<const char*, std::string>> names{
      {"a node", node}, {"an owner", claims.owner}, {"a site", claims.site}};
  if (!claims.rack.empty()) names.emplace_back("a rack", claims.rack);
  for (const auto& [what, name] : names) {
    if (base::is_name(name)) continue;
    return core::make_error(ErrorCode::invalid_argument,
                            fmt::format("'{}' is not a valid name for {}", name, what),
                            "Slurm and the cluster file accept up to 64 letters, digits, '.', '_' "
                            "and '-', starting with a letter or digit");
  }
  return {};
}

/// The size that a GPU is sold with, and that jobs ask for. Drivers report a little less, and
/// cards of up to 48 GiB set a sixteenth aside for ECC.
std::uint64_t nominal_gpu_kib(std::uint64_t reported) {
  constexpr std::uint64_t gib = 1 << 20;
  const std::uint64_t with_ecc = (reported + 8 * gib - 1) / (8 * gib) * 8 * gib;
  if (with_ecc <= 48 * gib && reported + gib / 8 >= with_ecc / 16 * 15) return with_ecc;
  return (reported + gib - 1) / gib * gib;
}

/// The GPUs of the commonest type: an entry of the cluster file has one.
Json gpus_json(const tier::Profile& profile, const tier::GpuModels& models) {
  std::map<std::string, std::vector<std::uint64_t>> sizes;
  for (const tier::Gpu& gpu : profile.gpus) {
    if (gpu_class(models, gpu) == tier::GpuClass::display_only) continue;
    sizes[slurm_gpu_type(gpu)].push_back(gpu.memory_kib.value_or(0));
  }
  const auto most = std::max_element(sizes.begin(), sizes.end(), [](const auto& a, const auto& b) {
    return a.second.size() < b.second.size();
  });
  if (most == sizes.end()) return {};
  Json gpus{{"type", most->first.empty() ? "gpu" : most->first}, {"count", most->second.size()}};
  const std::uint64_t least = *std::min_element(most->second.begin(), most->second.end());
  if (least != 0) gpus["memory"] = base::memory_text(nominal_gpu_kib(least));
  return gpus;
}

/// Cores and memory are those of Slurm's line, since Slurm gives them to replicas.
Json entry_of(const NodeClaims& claims, const std::string& tier, const SlurmNode& node,
              const std::vector<std::string>& capabilities, Json gpus) {
  Json entry{{"name", node.name}, {"tier", tier}, {"owner", claims.owner}, {"site", claims.site}};
  if (!claims.rack.empty()) entry["rack"] = claims.rack;
  entry["cores"] = node.cpus();
  entry["memory"] = base::memory_text(node.memory_mib * 1024);
  if (!gpus.is_null()) entry["gpus"] = std::move(gpus);
  entry["price"] = Json::parse(base::decimal_text(claims.price.micro(), 6));
  entry["stake"] = Json::parse(base::decimal_text(claims.stake.micro(), 6));
  if (!capabilities.empty()) entry["capabilities"] = capabilities;
  return entry;
}

/// A value on one line, as YAML reads it back.
std::string flow_text(const Json& value) {
  if (value.is_string()) return value.get<std::string>();
  // Money, of which the files know no exponents.
  if (value.is_number_float())
    return base::decimal_text(std::llround(value.get<double>() * 1e6), 6);
  if (!value.is_structured()) return value.dump();
  std::string text;
  for (const auto& [key, part] : value.items()) {
    if (!text.empty()) text += ", ";
    if (value.is_object()) text += key + ": ";
    text += flow_text(part);
  }
  return value.is_object() ? '{' + text + '}' : '[' + text + ']';
}

}  // namespace

Result<NodeRegistration> register_node(const NodeClaims& claims, const tier::Profile& profile,
                                       const tier::Catalog& catalog) {
  const tier::Classification measured = classify(catalog, profile);
  auto node = slurm_node(profile, catalog, measured, claims.name);
  if (!node) return node.error();
  if (auto sound = check_names(node->name, claims); !sound) return sound.error();
  std::string tier = measured.name;
  std::string reason = verdict_text(measured);
  if (!claims.tier.empty() && claims.tier != tier) {
    const auto known = tier::find_tier(catalog, claims.tier);
    if (!known) return known.error();
    tier = claims.tier;
    node->weight = slurm_weight(*known);
    reason = fmt::format("tier {}: set by --tier; measured: {}", tier, reason);
  }
  node->feature = fmt::format(
      "{}", fmt::join(slurm_features(tier, claims.owner, claims.site, claims.rack), ","));
  const std::string host = profile.hostname.substr(0, profile.hostname.find('.'));
  const bool has_other_name = node->name != host;
  const std::string gres = node->gres.empty() ? "" : "Gres=" + node->gres + ' ';
  Json entry =
      entry_of(claims, tier, *node, measured.capabilities, gpus_json(profile, catalog.gpu_models));
  if (profile.benchmark) entry["speed"] = Json::parse(base::decimal_text(*profile.benchmark, 3));
  return NodeRegistration{
      .name = node->name,
      .tier = std::move(tier),
      .reason = std::move(reason),
      .entry = std::move(entry),
      .slurm_conf = slurm_line(*node) + (has_other_name ? " NodeHostname=" + host : ""),
      // slurmd measures all else by itself.
      .dynamic_slurmd =
          fmt::format("slurmd -Z{} --conf \"{}Weight={} Feature={}\"",
                      has_other_name ? " -N " + node->name : "", gres, node->weight, node->feature),
      .has_gpus = !gres.empty()};
}

std::string entry_text(const Json& entry) {
  std::string text;
  for (const auto& [key, value] : entry.items()) {
    text += fmt::format("{}{}: {}\n", text.empty() ? "  - " : "    ", key, flow_text(value));
  }
  return text;
}

}  // namespace nexa::cli
