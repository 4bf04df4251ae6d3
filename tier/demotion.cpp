#include "tier/demotion.hpp"

#include <algorithm>

namespace nexa::tier {
namespace {

/// A condition that the size does not decide may hold.
bool may_meet(const Condition& condition, const core::Resources& size) {
  switch (condition.figure) {
    case Figure::physical_cores:
      return size.cores >= condition.at_least;
    case Figure::memory:
      return static_cast<std::int64_t>(size.memory_kib) >= condition.at_least;
    case Figure::gpus:
    case Figure::datacenter_gpus:
    case Figure::consumer_gpus:
      return size.gpus >= condition.at_least;
    case Figure::gpu_memory:
      return size.gpus != 0;
    default:
      return true;
  }
}

bool may_meet(const std::vector<Rule>& rules, const core::Resources& size) {
  return std::ranges::any_of(rules, [&](const Rule& rule) {
    return std::ranges::all_of(rule.all_of,
                               [&](const Condition& one) { return may_meet(one, size); });
  });
}

}  // namespace

core::TierId tier_below(core::TierId tier, core::TierMask trusted) {
  if ((trusted >> tier.value & 1U) != 0) return tier;
  for (std::uint8_t lower = tier.value; lower-- > 0;) {
    if ((trusted >> lower & 1U) == 0) return core::TierId{lower};
  }
  return tier;
}

void follow_loss(const Catalog& catalog, core::TierMask trusted, const core::Resources& before,
                 const core::Resources& after, core::VirtualNode& node) {
  for (const Capability& capability : catalog.capabilities) {
    if (may_meet(capability.any_of, before) && !may_meet(capability.any_of, after))
      std::erase(node.capabilities, capability.name);
  }
  core::TierId tier = find_tier(catalog, node.tier).value();
  if (!may_meet(catalog.tiers[tier.value].any_of, before)) return;
  while (!may_meet(catalog.tiers[tier.value].any_of, after) && tier_below(tier, trusted) != tier)
    tier = tier_below(tier, trusted);
  node.tier = catalog.tiers[tier.value].name;
}

}  // namespace nexa::tier
