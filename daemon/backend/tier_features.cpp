#include "daemon/backend/tier_features.hpp"

#include <algorithm>

namespace nexa::daemon {

std::vector<std::string> with_effective_tier(const NodeRecord& node,
                                             std::vector<std::string> features) {
  const auto own = std::ranges::find_if(features, [&](const std::string& feature) {
    const auto names = [&](const core::VirtualNode& one) {
      return feature == "nexa_tier_" + one.tier;
    };
    return names(node.node) || names(node.as_declared()) ||
           std::ranges::any_of(node.revisions, names, &NodeRevision::node);
  });
  if (own == features.end()) return features;
  *own = "nexa_tier_" + node.node.tier;
  std::erase_if(features, [](const std::string& one) { return one.starts_with("nexa_declared_"); });
  if (node.as_declared().tier != node.node.tier)
    features.push_back("nexa_declared_" + node.as_declared().tier);
  return features;
}

}  // namespace nexa::daemon
