#pragma once

#include <string>
#include <vector>

#include "daemon/state/node_record.hpp"

namespace nexa::daemon {

/// The features that a node should have in Slurm. `nexa_tier_NAME` follows its effective tier, and
/// `nexa_declared_NAME` marks a demotion. A tier that the node has never had is an administrator's
/// change, and stays.
std::vector<std::string> with_effective_tier(const NodeRecord& node,
                                             std::vector<std::string> features);

}  // namespace nexa::daemon
