#pragma once

#include "core/model/cluster_setup.hpp"
#include "core/request.hpp"
#include "tier/catalog.hpp"

// What is left of a node's tier and capabilities when it is slow or has become smaller. A node
// never enters or leaves the `trusted` tiers in this way.

namespace nexa::tier {

/// The tier itself if there is no lower one.
core::TierId tier_below(core::TierId tier, core::TierMask trusted);

/// Takes away the tier and the capabilities whose rules a machine of the size `before` could meet,
/// and one of the size `after` cannot.
void follow_loss(const Catalog& catalog, core::TierMask trusted, const core::Resources& before,
                 const core::Resources& after, core::VirtualNode& node);

}  // namespace nexa::tier
