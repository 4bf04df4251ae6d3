#include "scheduler/engine_state.hpp"

namespace nexa::scheduler {

EngineState::EngineState(PolicySet set)
    : policies(std::move(set)),
      cluster(preference_of(policies), policies.site),
      queue(*policies.order) {
  if (policies.backfill_order) backfill_queue.emplace(*policies.backfill_order);
  if (policies.backfill->plans_reservations()) plan = std::make_unique<Plan>(cluster, jobs);
  if (policies.backfill->slurm_settings()) slurm = std::make_unique<SlurmScheduler>(*this);
}

void EngineState::reload(PolicySet set, core::Time now) {
  set.numbers_per_tier = policies.numbers_per_tier;
  set.site = policies.site;
  policies = std::move(set);
  cluster.prefer(preference_of(policies));
  queue = OrderedQueue(*policies.order);
  backfill_queue.reset();
  if (policies.backfill_order) backfill_queue.emplace(*policies.backfill_order);
  plan.reset();
  if (policies.backfill->plans_reservations()) plan = std::make_unique<Plan>(cluster, jobs);
  slurm.reset();
  if (policies.backfill->slurm_settings()) slurm = std::make_unique<SlurmScheduler>(*this);
  reservation.reset();
  fresh_jobs.clear();
  for (JobSlot slot = 0; slot < jobs.slot_limit(); ++slot) {
    if (jobs[slot].phase == Phase::waiting) enqueue(slot, now);
    if (slurm && jobs[slot].phase == Phase::running) slurm->note_running(slot, now);
  }
}

void EngineState::enqueue(JobSlot slot, core::Time now) {
  queue.insert(slot, jobs[slot], now);
  if (backfill_queue) backfill_queue->insert(slot, jobs[slot], now);
  fresh_jobs.push_back(slot);
  if (slurm) slurm->add(slot, now);
}

void EngineState::dequeue(JobSlot slot) {
  queue.erase(slot);
  if (backfill_queue) backfill_queue->erase(slot);
  if (slurm) slurm->remove(slot);
}

}  // namespace nexa::scheduler
