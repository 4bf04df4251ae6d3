#pragma once

#include <string>

#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

/// What measurements leave of a node's definition.
core::VirtualNode effective_node(const Cluster& cluster, const NodeRecord& node,
                                 core::VirtualNode declared);

/// For its owner and the administrator: how the node falls short. Empty if it does not.
std::string shortfall_text(const Cluster& cluster, const NodeRecord& node);

/// The tier that an agent can get for its claim. Agents never arbitrate.
std::string tier_for_agent(const Cluster& cluster, const std::string& claimed);

/// False if a site only wants to be told.
bool demotes(const Cluster& cluster);

}  // namespace nexa::daemon
