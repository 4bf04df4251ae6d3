#pragma once

#include <string>

#include "coordinator/price_terms.hpp"
#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

/// The prices that a node of this tier may set.
inline coordinator::PriceRange prices_of(const Cluster& cluster, const std::string& tier) {
  return {cluster.setup().credits, cluster.rate_of(tier)};
}

/// Whether a node is paid for work at a price of its own: not a node of Slurm, nor under older
/// rules.
inline bool is_paid_for_work(const Cluster& cluster, bool is_agent) {
  return cluster.features().nodes_set_prices() && (is_agent || !cluster.setup().slurm);
}

/// The price per core hour that a node is matched by, or the rate if it has no price of its own.
inline core::Credits listed_price(const Cluster& cluster, const NodeRecord& node) {
  return is_paid_for_work(cluster, node.agent.has_value()) ? node.spec.price_per_core_hour
                                                           : cluster.rate_of(node.node.tier);
}

}  // namespace nexa::daemon
