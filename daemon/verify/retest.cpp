#include "daemon/verify/retest.hpp"

#include <vector>

#include "protocol/control_job.hpp"

namespace nexa::daemon {

core::Result<void> start_retest(EventSink& events, const NodeRecord& node) {
  const NodeFence& fence = node.screening.fence;
  const NodeFenced fact{node.node.name, FenceStage::testing, fence.evidence, fence.reason};
  if (auto told = events.tell(fact); !told) return told;
  std::vector<core::JobId> others;
  for (const auto& [id, job] : events.cluster().jobs()) {
    if (job.control && job.control->node == node.id && !job.decided &&
        job.description.name != protocol::retest_name) {
      others.push_back(id);
    }
  }
  for (const core::JobId id : others) {
    if (auto told = events.tell(JobWithdrawn{id, "nexad, in favour of a retest"}); !told)
      return told;
  }
  return {};
}

}  // namespace nexa::daemon
