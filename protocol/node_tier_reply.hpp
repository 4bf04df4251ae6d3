#pragma once

#include <string>

#include "base/text/json_record.hpp"

namespace nexa::protocol {

/// How a node compares with its definition. These members are part of each reply about a node.
struct NodeTierReply {
  std::string declared_tier;
  std::string degraded;      ///< why it falls short; empty if it does not
  bool is_changing = false;  ///< it drains before it takes a new size, owner or place
};

inline void node_tier_fields(base::JsonRecord& json, NodeTierReply& reply) {
  if (json.has("declared_tier")) json.field("declared_tier", reply.declared_tier);
  if (json.has("degraded", !reply.degraded.empty())) json.field("degraded", reply.degraded);
  if (json.has("changing", reply.is_changing)) json.field("changing", reply.is_changing);
}

}  // namespace nexa::protocol
