#include "scheduler/engine/engine_state.hpp"

#include <algorithm>

namespace nexa::scheduler {
namespace {

NodeChoice node_choice_of(const PolicySet& set) {
  const bool chooses_nodes = set.backfill->plans_reservations() || set.backfill->slurm_settings();
  if (!(set.spreads_work || set.draws_nodes) || chooses_nodes) return NodeChoice::packed;
  const auto ignore_domains = [](const auto& policies) {
    return std::all_of(policies.begin(), policies.end(),
                       [](const auto& policy) { return policy->ignores_domains(); });
  };
  return ignore_domains(set.filters) && ignore_domains(set.scores) ? NodeChoice::pooled
                                                                   : NodeChoice::spread;
}

bool reads_usage(const PolicySet& set) {
  return set.order->reads_usage() || (set.backfill_order && set.backfill_order->reads_usage());
}

}  // namespace

bool EngineState::can_reload(const PolicySet& set) const {
  return node_choice_of(set) == node_choice_of(policies);
}

EngineState::EngineState(PolicySet set)
    : policies(std::move(set)),
      cluster(preference_of(policies), policies.site, node_choice_of(policies),
              policies.draws_nodes, policies.draws_least_busy),
      counts_usage(reads_usage(policies)),
      queue(*policies.order, &usage) {
  if (cluster.spreads()) jobs_by_node.emplace();
  if (policies.backfill_order) backfill_queue.emplace(*policies.backfill_order, &usage);
  if (policies.backfill->plans_reservations())
    plan = std::make_unique<Plan>(cluster, jobs, policies.plans_by_count);
  if (policies.backfill->slurm_settings()) slurm = std::make_unique<SlurmScheduler>(*this);
}

void EngineState::reload(PolicySet set, core::Time now) {
  policies = std::move(set);
  cluster.prefer(preference_of(policies));
  counts_usage = reads_usage(policies);
  usage.end_all(now);
  queue = OrderedQueue(*policies.order, &usage);
  backfill_queue.reset();
  if (policies.backfill_order) backfill_queue.emplace(*policies.backfill_order, &usage);
  plan.reset();
  if (policies.backfill->plans_reservations())
    plan = std::make_unique<Plan>(cluster, jobs, policies.plans_by_count);
  slurm.reset();
  if (policies.backfill->slurm_settings()) slurm = std::make_unique<SlurmScheduler>(*this);
  reservation.reset();
  fresh_jobs.clear();
  for (const auto& [slot, node] : std::exchange(pinned_jobs, {})) cluster.unwatch(node);
  for (JobSlot slot = 0; slot < jobs.slot_limit(); ++slot) {
    if (jobs[slot].phase == Phase::waiting) enqueue(slot, now);
    if (jobs[slot].phase != Phase::running) continue;
    if (counts_usage) usage.start(jobs[slot].job.user, jobs[slot].cores, now);
    if (slurm) slurm->note_running(slot, now);
  }
}

void EngineState::enqueue(JobSlot slot, core::Time now) {
  RequestClass& request_class = cluster.request_class(jobs[slot].request_class);
  const bool is_watched = cluster.pools() && request_class.is_pinned();
  const std::uint32_t kind = is_watched              ? RequestClass::pinned_kind
                             : cluster.scans_kinds() ? request_class.kind
                                                     : RequestClass::mixed_kind;
  queue.insert(slot, jobs[slot], now, kind);
  if (backfill_queue) backfill_queue->insert(slot, jobs[slot], now, kind);
  if (is_watched) {
    pinned_jobs.emplace_back(slot, request_class.pinned_node());
    cluster.watch(request_class.pinned_node());
  } else if (cluster.pools()) {
    cluster.note_waiting(request_class, jobs[slot].job.request.slots);
  }
  fresh_jobs.push_back(slot);
  if (slurm) slurm->add(slot, now);
}

void EngineState::dequeue(JobSlot slot) {
  if (queue.entry(slot).kind == RequestClass::pinned_kind) {
    const auto pinned =
        std::ranges::find(pinned_jobs, slot, &std::pair<JobSlot, core::NodeId>::first);
    cluster.unwatch(pinned->second);
    pinned_jobs.erase(pinned);
  }
  queue.erase(slot);
  if (backfill_queue) backfill_queue->erase(slot);
  if (slurm) slurm->remove(slot);
}

}  // namespace nexa::scheduler
