#pragma once

#include <string>
#include <vector>

#include "core/model/cluster_setup.hpp"

namespace nexa::cli {

/// By the node's GPUs.
std::string built_in_tier(const core::VirtualNode& node);

/// Gives each kind of node a tier: one for each GPU model, and without GPUs one for each doubling
/// of memory. Tiers that nodes have already stay. Returns the key `tiers` of a cluster file. It is
/// empty, and nothing changes, if the built-in tiers tell these kinds apart.
std::string propose_tiers(std::vector<core::VirtualNode>& nodes);

}  // namespace nexa::cli
