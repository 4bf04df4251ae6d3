// The draws that a host can ask of the engine before it submits a job.

#include "scheduler/engine/engine.hpp"
#include "scheduler/engine/engine_image.hpp"
#include "scheduler/engine/engine_state.hpp"

namespace nexa::scheduler {

void Engine::set_draws(bool draws_nodes, bool draws_least_busy) {
  PolicySet& policies = state_->policies;
  if (policies.draws_nodes == draws_nodes && policies.draws_least_busy == draws_least_busy) return;
  const EngineImage before = image_now();
  policies.draws_nodes = draws_nodes;
  policies.draws_least_busy = draws_least_busy;
  restore(before);
}

bool Engine::draws_in_passes() const {
  return state_->cluster.draws();
}

std::optional<DrawnNode> Engine::draw_any(const core::Request& request,
                                          std::span<const core::FaultDomain> avoid, Ticket ticket) {
  Cluster& cluster = state_->cluster;
  cluster.settle();
  return cluster.draw_any(cluster.request_class(cluster.intern(request)), avoid, ticket);
}

std::optional<core::NodeId> Engine::draw_free(const core::Request& request,
                                              std::span<const core::FaultDomain> avoid,
                                              Ticket ticket) {
  Cluster& cluster = state_->cluster;
  cluster.settle();
  if (!cluster.can_host(cluster.request_class(cluster.intern(request)), 1)) return std::nullopt;
  RequestClass& request_class = cluster.request_class(cluster.intern(request, avoid));
  Pieces& pieces = state_->scratch_pieces;
  pieces.clear();
  if (!cluster.can_host(request_class, 1) || !cluster.draw(request_class, 1, ticket, pieces)) {
    return std::nullopt;
  }
  return cluster.classes()[pieces.front().node_class].id_of(pieces.front().nodes.first);
}

}  // namespace nexa::scheduler
