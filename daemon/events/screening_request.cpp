#include "daemon/events/screening_request.hpp"

#include <algorithm>

namespace nexa::daemon {

bool awaits_control_job(const Cluster& cluster, const NodeRecord& node) {
  return std::ranges::count(cluster.controls().wanted, node.id) != 0;
}

bool awaits_screening(const Cluster& cluster, const NodeRecord& node) {
  return awaits_control_job(cluster, node) && cluster.controls().requested.contains(node.id);
}

core::Result<void> request_screening(EventSink& events, const NodeRecord& node,
                                     const std::string& reason) {
  if (awaits_screening(events.cluster(), node)) return {};
  return events.tell(ScreeningAsked{node.node.name, reason});
}

}  // namespace nexa::daemon
