#include "scheduler/engine/engine.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "scheduler/engine/engine_image.hpp"
#include "scheduler/engine/engine_state.hpp"
#include "scheduler/pass.hpp"

namespace nexa::scheduler {
namespace {

// How long a host may take to end a replica before it is asked again.
constexpr core::Duration cancel_again_after = core::seconds(30);

}  // namespace

Engine::Engine(PolicySet policies) : state_(std::make_unique<EngineState>(std::move(policies))) {}
Engine::Engine(Engine&&) noexcept = default;
Engine& Engine::operator=(Engine&&) noexcept = default;
Engine::~Engine() = default;

const PolicySet& Engine::policies() const {
  return state_->policies;
}

void Engine::apply(const Event& event) {
  std::visit([&](const auto& fact) { apply(fact, event.time); }, event.fact);
}

void Engine::on(const JobSubmitted& fact, core::Time now) {
  const auto request_class = request_class_for(fact.job, fact.avoid);
  if (!request_class) return;
  const JobSlot slot = state_->jobs.add(fact.job.id);
  JobRecord& record = state_->jobs[slot];
  record.job = fact.job;
  record.ticket = fact.ticket;
  // Whoever comes without a place of his own is behind all that came before.
  record.arrival = fact.place != 0 ? fact.place : state_->next_arrival;
  state_->next_arrival = std::max(state_->next_arrival, record.arrival + 1);
  record.request_class = *request_class;
  requeue(slot, now);
}

/// The request class of a job, which counts it; or nothing, and a rejection, if it can never run.
[[gnu::always_inline]] inline std::optional<std::uint32_t> Engine::request_class_for(
    const core::Job& job, std::span<const core::FaultDomain> avoid) {
  const core::Request& request = job.request;
  NEXA_ASSERT(request.slots > 0 && request.per_slot.cores > 0, "a request must ask for something");
  NEXA_ASSERT(job.time_limit > core::Duration::zero(), "a time limit must be positive");
  const core::Site* const site = state_->policies.site.get();
  NEXA_ASSERT(request.batch_class == 0 || (site && request.batch_class < site->classes.size()),
              "a batch class must be one of the site");
  state_->cluster.settle();
  const std::uint32_t index =
      avoid.empty() ? state_->cluster.intern(request) : state_->cluster.intern(request, avoid);
  RequestClass& request_class = state_->cluster.request_class(index);
  if (request_class.capacity_slots < request.slots) {
    rejections_.push_back({job.id, state_->cluster.hopelessness(request_class, request.slots)});
    return std::nullopt;
  }
  if (state_->slurm && !state_->slurm->can_ever_run(request_class, job)) {
    rejections_.push_back({job.id, RejectCode::cluster_too_small});
    return std::nullopt;
  }
  ++request_class.jobs;
  return index;
}

void Engine::requeue(JobSlot slot, core::Time now) {
  JobRecord& record = state_->jobs[slot];
  record.phase = Phase::waiting;
  record.cores = record.job.request.cores();
  if (!record.avoid.empty()) {
    Cluster& cluster = state_->cluster;
    cluster.settle();
    const std::uint32_t apart = cluster.intern(record.job.request, std::exchange(record.avoid, {}));
    ++cluster.request_class(apart).jobs;
    --cluster.request_class(std::exchange(record.request_class, apart)).jobs;
  }
  state_->enqueue(slot, now);
  if (state_->plan) state_->plan->note_arrival(slot);
  if (record.replica == core::ReplicaId{0}) return;
  // Other policies may have left no node for a job that comes back, and it may need what was
  // promised to those behind its old place.
  some_may_be_hopeless_ = true;
  if (state_->plan) state_->plan->invalidate();
}

void Engine::on(const JobCancelled& fact, core::Time /*now*/) {
  const auto slot = state_->jobs.find(fact.job);
  if (!slot) return;
  JobRecord& record = state_->jobs[*slot];
  if (record.phase == Phase::running) {
    record.cancel_wanted = true;
    const bool noted =
        std::find(cancellations_.begin(), cancellations_.end(), fact.job) != cancellations_.end();
    if (!noted) cancellations_.push_back(fact.job);
    return;
  }
  state_->dequeue(*slot);
  if (state_->plan) state_->plan->withdraw(*slot);
  forget(*slot);
}

void Engine::on(const NodeAdded& fact, core::Time /*now*/) {
  NEXA_ASSERT(fact.spec.capacity.cores > 0, "a node has at least one core");
  state_->cluster.add_node(fact.node, fact.spec);
  nodes_have_changed_ = true;  // filters are asked anew
  if (state_->slurm) state_->slurm->note_other_nodes();
  if (state_->plan) state_->plan->invalidate();
}

void Engine::on(const NodeStateChanged& fact, core::Time /*now*/) {
  state_->cluster.set_offline(fact.node, fact.availability != core::NodeAvailability::up);
  if (state_->slurm) state_->slurm->note_other_nodes();
  if (state_->plan) state_->plan->invalidate();
}

void Engine::on(const NodeChanged& fact, core::Time /*now*/) {
  const auto move = state_->cluster.change_node(fact.node, fact.spec);
  if (!move) return;
  if (state_->jobs_by_node) {
    state_->jobs_by_node->follow(*move);
    for (const JobSlot slot : state_->jobs_by_node->on(move->to_class, move->to_node)) {
      relocate(state_->jobs[slot].pieces, *move);
    }
  } else if (move->is_busy) {
    for (JobSlot slot = 0; slot < state_->jobs.slot_limit(); ++slot) {
      if (state_->jobs[slot].phase == Phase::running) relocate(state_->jobs[slot].pieces, *move);
    }
  }
  note_other_nodes();
}

void Engine::on(const NodeRemoved& fact, core::Time /*now*/) {
  if (state_->cluster.remove_node(fact.node)) note_other_nodes();
}

/// What was promised counted on the nodes as they were.
void Engine::note_other_nodes() {
  if (state_->slurm) state_->slurm->note_other_nodes();
  nodes_have_changed_ = true;
  state_->reservation.reset();
  if (state_->plan) state_->plan->invalidate();
}

void Engine::on(const ReplicaEnded& fact, core::Time now) {
  const auto slot = state_->jobs.find(fact.job);
  if (!slot) return;
  const JobRecord& record = state_->jobs[*slot];
  if (record.phase != Phase::running || record.replica != fact.replica) return;
  stop_running(*slot, now);
  const bool returns = fact.how == ReplicaEnd::node_failed || fact.how == ReplicaEnd::preempted;
  if (returns && !record.cancel_wanted) {
    requeue(*slot, now);
  } else {
    forget(*slot);
  }
}

void Engine::on(const CommandRejected& fact, core::Time now) {
  const auto slot = state_->jobs.find(fact.job);
  if (!slot) return;
  JobRecord& record = state_->jobs[*slot];
  if (record.phase != Phase::running || record.replica != fact.replica) return;
  stop_running(*slot, now);
  record.refused_by_host = true;
  if (record.cancel_wanted) {
    forget(*slot);
  } else {
    requeue(*slot, now);
  }
}

void Engine::on(const Tick& /*fact*/, core::Time /*now*/) {}

void Engine::on(const JobChanged& fact, core::Time now) {
  const auto slot = state_->jobs.find(fact.job.id);
  if (!slot) return;
  // What the head needs, or what running jobs release, is no longer what was reckoned with.
  state_->reservation.reset();
  if (state_->jobs[*slot].phase == Phase::running) {
    change_limit(*slot, fact.job.time_limit);
  } else {
    change_waiting(*slot, fact.job, now);
  }
}

void Engine::change_waiting(JobSlot slot, const core::Job& job, core::Time now) {
  state_->dequeue(slot);
  if (state_->plan) state_->plan->withdraw(slot);
  // What it has to avoid is kept by its request class, which must not be forgotten before.
  const std::uint32_t before = state_->jobs[slot].request_class;
  const std::vector<core::FaultDomain> avoid = state_->cluster.request_class(before).domains;
  const auto request_class = request_class_for(job, avoid);
  --state_->cluster.request_class(before).jobs;
  if (!request_class) {
    state_->jobs.remove(slot);
    return;
  }
  JobRecord& record = state_->jobs[slot];
  const core::Time submit = record.job.submit;
  record.job = job;
  record.job.submit = submit;
  record.request_class = *request_class;
  record.cores = job.request.cores();
  state_->enqueue(slot, now);
  if (state_->plan) state_->plan->note_arrival(slot);
}

void Engine::change_limit(JobSlot slot, core::Duration limit) {
  NEXA_ASSERT(limit > core::Duration::zero(), "a time limit must be positive");
  JobRecord& record = state_->jobs[slot];
  const core::Duration longer = limit - record.job.time_limit;
  record.job.time_limit = limit;
  if (record.limit_enforced) return;
  state_->running.erase({record.planned_end, slot, record.cores});
  record.planned_end += longer;
  state_->running.insert({record.planned_end, slot, record.cores});
  if (state_->plan) state_->plan->invalidate();
  if (state_->slurm) state_->slurm->note_other_limit(slot);
}

void Engine::on(const PolicyReloaded& fact, core::Time now) {
  auto policies = parse_policy_set(fact.policies);
  NEXA_ASSERT(policies.has_value(), "a host checks the policies that it reloads");
  policies->tier_ranks = state_->policies.tier_ranks;
  policies->site = state_->policies.site;
  policies->spreads_work = state_->policies.spreads_work;
  policies->draws_nodes = state_->policies.draws_nodes;
  policies->draws_least_busy = state_->policies.draws_least_busy;
  policies->plans_by_count = state_->policies.plans_by_count;
  if (state_->can_reload(*policies)) {
    state_->reload(std::move(*policies), now);
  } else {
    const EngineImage before = image_now();
    state_->policies = std::move(*policies);
    restore(before);
  }
  some_may_be_hopeless_ = true;
}

std::vector<core::JobId> Engine::waiting_jobs() const {
  std::vector<core::JobId> jobs;
  state_->queue.entries().for_each([&](const QueueEntry& entry) {
    jobs.push_back(state_->jobs[entry.job].job.id);
    return true;
  });
  return jobs;
}

void Engine::reject_hopeless() {
  Cluster& cluster = state_->cluster;
  std::vector<JobSlot> suspects;
  if (some_may_be_hopeless_ || !cluster.pools() || cluster.has_lost_slack()) {
    cluster.reset_slack();
    state_->queue.entries().for_each([&](const QueueEntry& entry) {
      suspects.push_back(entry.job);
      return true;
    });
  } else if (state_->pinned_kept_at != cluster.last_watched_change()) {
    for (const auto& [slot, node] : state_->pinned_jobs) suspects.push_back(slot);
  }
  state_->pinned_kept_at = cluster.last_watched_change();
  some_may_be_hopeless_ = nodes_have_changed_ = false;
  reject_if_hopeless(suspects);
}

void Engine::reject_if_hopeless(std::span<const JobSlot> slots) {
  Cluster& cluster = state_->cluster;
  for (const JobSlot slot : slots) {
    const QueueEntry& entry = state_->queue.entry(slot);
    RequestClass& request_class = cluster.request_class(entry.request_class);
    const RejectCode why = cluster.hopelessness(request_class, entry.slots);
    if (why == RejectCode::none) {
      if (!request_class.is_pinned()) cluster.note_waiting(request_class, entry.slots);
      continue;
    }
    rejections_.push_back({state_->jobs[slot].job.id, why});
    state_->dequeue(slot);
    if (state_->plan) state_->plan->withdraw(slot);
    forget(slot);
  }
}

void Engine::stop_running(JobSlot slot, core::Time now) {
  JobRecord& record = state_->jobs[slot];
  core::prefetch_elements(record.pieces);
  if (state_->counts_usage) state_->usage.end(record.job.user, record.cores, now);
  state_->running.erase({record.planned_end, slot, record.cores});
  state_->cluster.release(record.pieces, state_->cluster.request_class(record.request_class));
  if (state_->jobs_by_node) state_->jobs_by_node->remove(slot, record.pieces);
  record.pieces.clear();
  record.limit_enforced = false;
  if (state_->plan) state_->plan->note_end(slot);
  if (state_->slurm) state_->slurm->note_end(slot, now);
}

void Engine::forget(JobSlot slot) {
  --state_->cluster.request_class(state_->jobs[slot].request_class).jobs;
  state_->jobs.remove(slot);
}

bool Engine::issue_cancellations(core::Time now) {
  bool issued = false;
  for (const core::JobId id : cancellations_) {
    const auto slot = state_->jobs.find(id);
    if (!slot || state_->jobs[*slot].phase != Phase::running) continue;
    state_->commands.add(
        CancelReplica{id, state_->jobs[*slot].replica, CancelReason::job_cancelled});
    issued = true;
  }
  while (!state_->running.empty() && state_->running.front().planned_end <= now) {
    const RunningEntry entry = state_->running.front();
    JobRecord& record = state_->jobs[entry.job];
    const bool told = std::find(cancellations_.begin(), cancellations_.end(), record.job.id) !=
                      cancellations_.end();
    if (!told) {
      state_->commands.add(CancelReplica{record.job.id, record.replica, CancelReason::time_limit});
    }
    state_->running.erase(entry);
    record.limit_enforced = true;
    record.planned_end = now + cancel_again_after;
    state_->running.insert({record.planned_end, entry.job, entry.cores});
    issued = true;
  }
  cancellations_.clear();
  return issued;
}

std::span<const Command> Engine::step(core::Time now) {
  advance_to(now);
  state_->commands.clear();
  state_->cluster.settle();
  if (some_may_be_hopeless_ || nodes_have_changed_) reject_hopeless();
  for (const RejectJob& rejection : rejections_) state_->commands.add(rejection);
  rejections_.clear();
  const bool is_overdue = !state_->running.empty() && state_->running.front().planned_end <= now;
  pass_due_ = (is_overdue || !cancellations_.empty()) && issue_cancellations(now);
  // A pass can only start waiting jobs. A plan is told of what has ended in any case.
  const bool pass_is_pointless = state_->queue.empty() && !state_->plan &&
                                 !(state_->slurm && state_->slurm->has_suspended_jobs());
  if (!pass_due_ && !pass_is_pointless) run_pass(now);
  return state_->commands.list();
}

void Engine::run_pass(core::Time now) {
  state_->queue.refresh(now);
  if (state_->backfill_queue) state_->backfill_queue->refresh(now);
  state_->passes_beyond_head = false;
  Pass pass(*state_, now);
  state_->policies.backfill->run(pass);
  state_->fresh_jobs.clear();
}

core::Time Engine::wakeup_or_never() const {
  if (pass_due_) return last_time_;
  core::Time next = core::never;
  if (!state_->running.empty()) next = state_->running.front().planned_end;
  if (state_->plan) {
    const auto start = state_->plan->next_start(last_time_);
    if (start) next = std::min(next, *start);
  }
  if (state_->slurm) next = std::min(next, state_->slurm->next_wakeup(last_time_));
  return next;
}

std::vector<core::JobId> Engine::waiting() const {
  std::vector<core::JobId> ids;
  ids.reserve(queue_length());
  state_->queue.entries().for_each([&](const QueueEntry& entry) {
    ids.push_back(state_->jobs[entry.job].job.id);
    return true;
  });
  return ids;
}

void Engine::prefetch(core::JobId job) const {
  if (const auto slot = state_->jobs.find(job)) core::prefetch_object(state_->jobs[*slot]);
}

void Engine::prefetch(core::NodeId node, core::Prefetch what) const {
  state_->cluster.prefetch(node, what);
  if (what == core::Prefetch::record || !state_->jobs_by_node) return;
  if (const auto piece = state_->cluster.piece_of(node)) state_->jobs_by_node->prefetch(*piece);
}

std::size_t Engine::queue_length() const {
  return state_->queue.size();
}
std::size_t Engine::running_jobs() const {
  return state_->running.size();
}
bool Engine::is_idle(core::NodeId node) const {
  return state_->cluster.is_idle(node);
}

namespace {

/// Two jobs at one place would have no order.
void check_places(const JobTable& jobs) {
  std::vector<std::uint64_t> places;
  for (JobSlot slot = 0; slot < jobs.slot_limit(); ++slot) {
    if (jobs[slot].phase != Phase::gone) places.push_back(jobs[slot].arrival);
  }
  std::sort(places.begin(), places.end());
  NEXA_ASSERT(std::adjacent_find(places.begin(), places.end()) == places.end(),
              "two jobs have one place in the order of arrival");
}

}  // namespace

void Engine::check() const {
  state_->cluster.check();
  check_places(state_->jobs);
  std::size_t waiting = 0;
  std::size_t running = 0;
  std::uint64_t held = 0;
  for (JobSlot slot = 0; slot < state_->jobs.slot_limit(); ++slot) {
    const JobRecord& record = state_->jobs[slot];
    if (record.phase == Phase::waiting) {
      ++waiting;
      RequestClass& request_class = state_->cluster.request_class(record.request_class);
      const bool can_run =
          some_may_be_hopeless_ || nodes_have_changed_ ||
          state_->cluster.hopelessness(request_class, record.job.request.slots) == RejectCode::none;
      NEXA_ASSERT(can_run, "a waiting job can never run");
    }
    if (record.phase != Phase::running) continue;
    ++running;
    held += record.cores;
    NEXA_ASSERT(!record.pieces.empty() || (state_->slurm && state_->slurm->overcommits()),
                "a running job has no nodes");
  }
  NEXA_ASSERT(waiting == state_->queue.size(), "the queue miscounts the waiting jobs");
  NEXA_ASSERT(running == state_->running.size(), "the running jobs are miscounted");
  NEXA_ASSERT(waiting + running == state_->jobs.size(), "a job is neither waiting nor running");
  std::uint64_t capacity = 0;
  for (const NodeClass& node_class : state_->cluster.classes()) {
    capacity += std::uint64_t{node_class.node_count()} * node_class.spec().capacity.cores;
  }
  const bool all_up = !state_->cluster.any_offline();
  NEXA_ASSERT(!all_up || held + state_->cluster.free_cores() == capacity,
              "cores are neither free nor held");
}

}  // namespace nexa::scheduler
