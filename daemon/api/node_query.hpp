#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/text/json_record.hpp"
#include "daemon/backend/backends.hpp"

namespace nexa::daemon {

enum class NodeOrder : std::uint8_t { joined, price, reputation };

/// The filters and the order of `node.list`.
struct NodeQuery {
  bool available = false;
  bool flagged = false;
  std::string tier;
  std::string owner;
  std::string search;
  NodeOrder order = NodeOrder::joined;
};
void node_query_fields(base::JsonRecord& json, NodeQuery& query);

bool matches_query(const EventSink& events, const Backends& backends, const NodeRecord& node,
                   const NodeQuery& query);
/// The cheapest or the most reputable first.
std::vector<core::NodeId> ordered_nodes(const Cluster& cluster, NodeOrder order);

}  // namespace nexa::daemon
