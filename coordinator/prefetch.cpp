// Which records the end of a replica needs; see core/containers/prefetch.hpp.

#include "core/containers/prefetch.hpp"

#include "coordinator/coordinator_state.hpp"
#include "coordinator/paymaster.hpp"

namespace nexa::coordinator {

void Coordinator::prefetch(core::JobId job, core::Prefetch what) const {
  state_->validator.prefetch(job, what);
  if (const Contract* const contract = state_->jobs.prefetch(job, what)) {
    for (const Task& task : contract->tasks) state_->engine.prefetch(task.id);
  }
}

void Coordinator::prefetch(core::NodeId node, core::Prefetch what) const {
  state_->prefetch(node, what);
  state_->engine.prefetch(node, what);
}

void Coordinator::State::prefetch(core::NodeId node, core::Prefetch what) const {
  validator.prefetch(node, what);
  speeds.prefetch(node, what);
  if (what == core::Prefetch::record) return core::prefetch_element(nodes_, node.value);
  if (node.value < nodes_.size()) meetings_.prefetch(nodes_[node.value].spec.owner);
}

void Paymaster::prefetch(core::JobId job, core::Prefetch what) const {
  if (const Pay* const pay = jobs_.prefetch(job.value, what)) core::prefetch_elements(pay->copies);
  money_.prefetch(job, what);
}

void Paymaster::prefetch(core::NodeId node, core::Prefetch what) const {
  if (what == core::Prefetch::record) core::prefetch_element(nodes_, node.value);
  meter_.prefetch(node, what);
  estimator_.prefetch(node, what);
  money_.prefetch(node, what);
}

void WorkEstimator::prefetch(core::NodeId node, core::Prefetch what) const {
  if (what == core::Prefetch::record) return core::prefetch_element(nodes_, node.value);
  if (node.value < nodes_.size()) core::prefetch_elements(nodes_[node.value]);
}

void SpeedMeter::prefetch(core::NodeId node, core::Prefetch what) const {
  if (what == core::Prefetch::record) return core::prefetch_element(nodes_, node.value);
  if (node.value < nodes_.size()) core::prefetch_elements(nodes_[node.value].samples);
}

void WorkMeter::prefetch(core::NodeId node, core::Prefetch what) const {
  if (what == core::Prefetch::record) return core::prefetch_element(nodes_, node.value);
  if (node.value < nodes_.size()) core::prefetch_elements(nodes_[node.value].samples);
}

}  // namespace nexa::coordinator
