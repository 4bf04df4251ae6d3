#include "daemon/verify/retest.hpp"

#include <fmt/format.h>

#include <vector>

#include "daemon/events/screening_request.hpp"
#include "daemon/verify/node_assessment.hpp"
#include "protocol/control_job.hpp"

namespace nexa::daemon {

bool is_drained_for_repair(const NodeRecord& node) {
  return node.screening.fence.is_closed() && node.screening.fence.reason.starts_with(repair_prefix);
}

core::Result<void> drain_for_repair(EventSink& events, const NodeRecord& node,
                                    const std::string& by) {
  const NodeFence& fence = node.screening.fence;
  if (fence.stage == FenceStage::testing) {
    return core::make_error(core::ErrorCode::conflict,
                            "node '" + node.node.name + "' is in its retest",
                            "wait for the result: nexa node screen " + node.node.name + " --wait");
  }
  if (is_drained_for_repair(node)) return {};
  std::string evidence = fence.reason;
  if (fence.stage == FenceStage::none || fence.stage == FenceStage::passed) {
    evidence = estimate_text(events.cluster(), node);
    evidence += (evidence.empty() ? "see nexa node report " : "; see nexa node report ");
    evidence += node.node.name;
  }
  return events.tell(NodeFenced{node.node.name, FenceStage::to_drain, fence.evidence,
                                fmt::format("{}drained by {}; {}", repair_prefix, by, evidence)});
}

core::Result<void> start_retest(EventSink& events, const NodeRecord& node) {
  const NodeFence& fence = node.screening.fence;
  if (fence.stage == FenceStage::testing && awaits_control_job(events.cluster(), node)) return {};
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

bool continue_retest(EventSink& events, const NodeRecord& node) {
  const Cluster& cluster = events.cluster();
  const validator::Validator& validator = cluster.coordinator().validator();
  if (validator.control_job_of(node.id) || awaits_control_job(cluster, node)) return true;
  return !node.quarantine && validator.standing(node.id)->attribution.controls_owed == 0 &&
         request_screening(events, node, "retest").has_value();
}

const CheckRecord* open_repeat(const Cluster& cluster, const NodeRecord& node) {
  if (node.screening.fence.stage != FenceStage::testing) return nullptr;
  for (const auto& [id, check] : cluster.checks().records()) {
    if (check.repeat && check.repeat->is_retest() && check.is_open() &&
        check.repeat->nodes.front() == node.id)
      return &check;
  }
  return nullptr;
}

}  // namespace nexa::daemon
