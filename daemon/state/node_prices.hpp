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

struct ReplicaPrice {
  core::TierId tier;  ///< as the job's price policy counts them
  std::uint32_t speed_permille = 1000;
  std::uint32_t ppm = ledger::whole_price;
};

/// By what the replica's node was when it started.
inline ReplicaPrice price_at_start(const Cluster& cluster, const JobRecord& job,
                                   const ReplicaRecord& replica) {
  const NodeRecord& node = cluster.nodes()[replica.node.value];
  const core::VirtualNode& then = node.as_of(replica.started);
  ReplicaPrice price{cluster.tiers().rank_in(job.tier_edition, then.tier), then.speed_permille};
  if (!is_paid_for_work(cluster, node.agent.has_value())) return price;
  const NodeRevision* const former = node.revision_at(replica.started);
  core::Credits rate = former != nullptr ? former->rate : cluster.rate_of(then.tier);
  const bool has_price = then.price_per_core_hour != core::Credits{} &&
                         (node.agent || cluster.setup().priced_nodes.contains(then.name));
  if (has_price && price.tier.value < job.rates.size()) rate = job.rates[price.tier.value];
  price.ppm =
      coordinator::PriceRange(cluster.setup().credits, rate)
          .paid_ppm(former != nullptr ? former->listed_price : node.spec.price_per_core_hour,
                    job.plan.request.max_price);
  return price;
}

}  // namespace nexa::daemon
