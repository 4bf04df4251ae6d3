#include "scheduler/placement/node_preference.hpp"

#include <cstdint>
#include <vector>

#include "scheduler/policy_set.hpp"

namespace nexa::scheduler {
namespace {

core::TierMask tiers_of_numbers(core::TierMask numbers, const std::vector<core::TierId>& ranks) {
  core::TierMask tiers = 0;
  for (unsigned number = 0; number < core::max_tiers; ++number) {
    tiers |= ((numbers >> number) & 1U) << ranks[number].value;
  }
  return tiers;
}

}  // namespace

NodePreference preference_of(const PolicySet& set) {
  NodePreference ask = [filters = set.filters, scores = set.scores](
                           const RequestView& request, NodeClasses classes,
                           std::span<bool> accepted, std::span<double> sums) {
    for (const auto& filter : filters) filter->filter(request, classes, accepted);
    for (const auto& score : scores) score->score(request, classes, sums);
  };
  if (set.tier_ranks.empty()) return ask;
  return [ask, ranks = set.tier_ranks](RequestView request, NodeClasses classes,
                                       std::span<bool> accepted, std::span<double> sums) {
    request.tiers = tiers_of_numbers(request.tiers, ranks);
    std::vector<NodeClassView> seen(classes.begin(), classes.end());
    for (NodeClassView& view : seen) view.spec.tier = ranks[view.spec.tier.value];
    ask(request, seen, accepted, sums);
  };
}

RequestView view_of(const core::Request& request) {
  return {request.per_slot, request.tiers, request.gpu_type,
          request.sharing == core::Sharing::whole_nodes, request.min_trust};
}

}  // namespace nexa::scheduler
