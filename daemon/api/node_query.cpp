#include "daemon/api/node_query.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "daemon/api/calls.hpp"
#include "daemon/verify/node_assessment.hpp"

namespace nexa::daemon {

void node_query_fields(base::JsonRecord& json, NodeQuery& query) {
  constexpr std::array<std::string_view, 3> orders{"joined", "price", "reputation"};
  if (json.has("available")) json.field("available", query.available);
  if (json.has("flagged")) json.field("flagged", query.flagged);
  if (json.has("tier")) json.field("tier", query.tier);
  if (json.has("owner")) json.field("owner", query.owner);
  if (json.has("search")) json.field("search", query.search);
  if (json.has("order")) json.choice("order", query.order, orders);
}

bool matches_query(const EventSink& events, const Backends& backends, const NodeRecord& node,
                   const NodeQuery& query) {
  const auto has_text = [&](const std::string& text) {
    return text.find(query.search) != std::string::npos;
  };
  return (query.tier.empty() || node.node.tier == query.tier) &&
         (query.owner.empty() || node.node.owner == query.owner) &&
         (has_text(node.node.name) || has_text(node.node.owner) || has_text(node.node.site)) &&
         (!query.available || service_state(backends, node) == "up") &&
         (!query.flagged ||
          (!node.removed && assessment_of(events.cluster(), node, {}).status != "ok"));
}

std::vector<core::NodeId> ordered_nodes(const Cluster& cluster, NodeOrder order) {
  std::vector<std::pair<std::int64_t, core::NodeId>> keyed;
  keyed.reserve(cluster.nodes().size());
  for (const NodeRecord& node : cluster.nodes()) {
    std::int64_t key = 0;
    if (order == NodeOrder::price) key = node.spec.price_per_core_hour.micro();
    if (order == NodeOrder::reputation)
      key -= cluster.coordinator().validator().reputation(node.id).value_or(0);
    keyed.emplace_back(key, node.id);
  }
  std::sort(keyed.begin(), keyed.end());
  std::vector<core::NodeId> nodes(keyed.size());
  std::transform(keyed.begin(), keyed.end(), nodes.begin(),
                 [](const auto& one) { return one.second; });
  return nodes;
}

}  // namespace nexa::daemon
