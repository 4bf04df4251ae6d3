#pragma once

#include <string>

#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

/// Why a node takes no new replicas; empty if it does.
std::string why_unavailable(const Cluster& cluster, const NodeRecord& node,
                            protocol::Rest rest = {});

/// Why a node runs no replica, for its owner; empty if it runs one. It names no job or user.
std::string idle_reason(const Cluster& cluster, const NodeRecord& node, protocol::Rest rest = {});

}  // namespace nexa::daemon
