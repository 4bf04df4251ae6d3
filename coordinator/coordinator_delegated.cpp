// What a coordinator does where the host has a scheduler of its own.
#include <utility>

#include "coordinator/coordinator_state.hpp"
#include "scheduler/placement/suitability.hpp"

namespace nexa::coordinator {

bool Coordinator::State::replica_placed(core::JobId job, core::ReplicaId replica,
                                        core::NodeId node) {
  Contract* contract = jobs.find(job);
  const Task* task = contract == nullptr ? nullptr : contract->find(replica);
  if (!delegated || task == nullptr || task->running) return false;
  const core::Request& request = delegated->request_of(task->id);
  list_domains_of_placed(*contract, request, task->purpose, scratch_domains_);
  const bool is_apart = node.value < nodes_.size() &&
                        !scheduler::lies_in(node, nodes_[node.value].spec, scratch_domains_);
  if (!is_apart || !delegated->may_run_on(task->id, node)) {
    ask_anew(*contract, *task);
    return false;
  }
  delegated->place(task->id, node);
  // Others may be placed before the next step.
  contract->placed.push_back({replica, {node.value, node.value}});
  engine_was_told_ = true;
  return true;
}

void Coordinator::State::replica_refused(core::JobId job, core::ReplicaId replica, bool for_good,
                                         core::Time now) {
  Contract* contract = jobs.find(job);
  const Task* task = contract == nullptr ? nullptr : contract->find(replica);
  if (!delegated || task == nullptr || task->running) return;
  if (for_good && delegated->request_of(task->id).min_speed_permille != 0) {
    contract->run_limit = {};  // the fast nodes may lie outside its partition
    return resubmit(*contract, *task, wishes_of(*task), now);
  }
  if (!for_good) return ask_anew(*contract, *task);
  delegated->forget(task->id);
  contract->tasks.erase_if([&](const Task& one) { return one.replica == replica; });
  validator.apply(validator::ReplicaUnplaceable{job, replica}, now);
}

void Coordinator::State::ask_anew(const Contract& contract, const Task& task) {
  WantedReplica wanted = wishes_of(task);
  // It was kept away from owners whose replicas may have failed since.
  for (const Place& place : contract.placed) {
    if (!place.came_to_nothing) continue;
    const core::NodeSpec& spec = nodes_[place.nodes.first].spec;
    std::erase(wanted.avoid, core::FaultDomain::of(spec.owner));
    std::erase(wanted.avoid, core::FaultDomain::of(spec.site));
    std::erase(wanted.avoid, core::FaultDomain::of(spec.rack));
  }
  if (!contract.placed.empty()) avoid_domains_of_placed(contract, wanted);
  delegated->ask_again(task.id, std::move(wanted.avoid));
  engine_was_told_ = true;
}

void Coordinator::State::tell_what_waits() {
  for (const core::JobId task : delegated->asked()) {
    commands.add(PlaceReplica{
        .job = jobs.job_of(task),
        .replica = jobs.replica_of(task),
        .request = delegated->request_of(task),
        .avoid = delegated->domains_to_avoid(task),
        .purpose = jobs.find(jobs.job_of(task))->find(jobs.replica_of(task))->purpose});
  }
  for (const core::JobId task : delegated->withdrawn()) {
    commands.add(WithdrawReplica{jobs.job_of(task), jobs.replica_of(task)});
  }
}

}  // namespace nexa::coordinator
