#include "coordinator/coordinator_state.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/assert.hpp"

namespace nexa::coordinator {
namespace {

/// Replicas of a job that can have a place of their own in the order of arrival, more than any rule
/// allows.
constexpr std::uint64_t places_per_job = 4096;

/// A task starts once: what fails is replaced by another replica, which is another task.
constexpr core::ReplicaId only_start{1};

std::uint8_t bucket_number(validator::TrustBucket bucket) {
  return static_cast<std::uint8_t>(bucket);
}

validator::ValidatorConfig validation_of(const CoordinatorConfig& config) {
  validator::ValidatorConfig validation = config.validation;
  if (config.placement == Placement::by_host) validation.replicas_wait_together = true;
  return validation;
}

scheduler::PolicySet with_draws(scheduler::PolicySet policies, validator::RuleFeatures features) {
  policies.draws_nodes = features.draws_nodes();
  policies.draws_least_busy = features.draws_least_busy();
  return policies;
}

std::optional<DelegatedQueue> queue_of_host(const CoordinatorConfig& config) {
  if (config.placement == Placement::by_engine) return std::nullopt;
  return std::make_optional<DelegatedQueue>(config.policies);
}

void insert_sorted(std::vector<core::FaultDomain>& domains, core::FaultDomain domain) {
  const auto place = std::lower_bound(domains.begin(), domains.end(), domain);
  if (place == domains.end() || *place != domain) domains.insert(place, domain);
}

}  // namespace

bool Coordinator::State::is_for_judge(const core::Request& request) {
  return request.min_trust == bucket_number(validator::TrustBucket::trusted);
}

Coordinator::State::State(CoordinatorConfig config)
    : delegated(queue_of_host(config)),
      tier_ranks(config.policies.tier_ranks),
      draws_nodes(config.validation.features().draws_nodes()),
      measures_speeds(config.validation.features().measures_speeds()),
      spreads_work(config.policies.spreads_work),
      engine(with_draws(std::move(config.policies), config.validation.features())),
      validator(validation_of(config), config.sha256),
      trusted_tiers(config.trusted_tiers) {}

bool Coordinator::State::is_idle(core::NodeId node) const {
  return delegated ? delegated->is_idle(node) : engine.is_idle(node);
}

void Coordinator::State::reload(std::string_view policies, core::Time now) {
  tell_engine(scheduler::PolicyReloaded{policies}, now);
}

void Coordinator::State::reload(const validator::ValidatorConfig& validation) {
  validator.reload(validation);
  draws_nodes = validation.features().draws_nodes();
  engine.set_draws(draws_nodes, validation.features().draws_least_busy());
  if (std::exchange(measures_speeds, validation.features().measures_speeds()) && !measures_speeds)
    next_review = {};
}

void Coordinator::State::assign(core::JobId job, core::NodeId node, core::Time now) {
  Contract* contract = jobs.find(job);
  if (contract == nullptr) return;
  assigned_[job] = node;
  const std::vector<Task> waiting(contract->tasks.begin(), contract->tasks.end());
  for (const Task& task : waiting) {
    WantedReplica wanted = wishes_of(task);
    if (delegated) follow_assignment(*contract, wanted);
    resubmit(*contract, task, std::move(wanted), now);
  }
}

void Coordinator::State::set_job_tiers(Contract& contract, core::TierMask tiers, bool asks_again,
                                       core::Time now) {
  contract.job.request.tiers = tiers;
  const auto follow = [&](core::Request& request) {
    const core::TierMask own = tiers_for(tiers, is_for_judge(request));
    return std::exchange(request.tiers, own) != own;
  };
  for (WantedReplica& wanted : contract.wanted) follow(wanted.request);
  for (const Task& task : std::vector(contract.tasks.begin(), contract.tasks.end())) {
    if (task.running || (delegated && delegated->is_placed(task.id))) continue;
    WantedReplica wanted = wishes_of(task);
    if (follow(wanted.request) || asks_again) resubmit(contract, task, std::move(wanted), now);
  }
}

WantedReplica Coordinator::State::wishes_of(const Task& task) const {
  if (const Restriction* const restriction = restrictions.find(task.id))
    return restriction->unrestricted;
  WantedReplica wanted{
      .replica = task.replica, .request = {}, .avoid = {}, .purpose = task.purpose};
  if (delegated) {
    const auto avoid = delegated->domains_to_avoid(task.id);
    wanted.avoid.assign(avoid.begin(), avoid.end());
    wanted.request = delegated->request_of(task.id);
  } else {
    std::tie(wanted.request, wanted.avoid) = engine.wishes_of(task.id);
  }
  return wanted;
}

void Coordinator::State::resubmit(Contract& contract, Task task, WantedReplica wanted,
                                  core::Time now) {
  if (delegated) {
    wanted.request.min_speed_permille = min_speed_for(contract, wanted, now);
    delegated->set_request(task.id, wanted.request);
    delegated->ask_again(task.id, std::move(wanted.avoid));
    engine_was_told_ = true;
    return;
  }
  restrictions.take(task.id);
  tell_engine(scheduler::JobCancelled{task.id}, now);
  contract.tasks.erase_if([&](const Task& one) { return one.id == task.id; });
  submit(contract, wanted, now);
}

void Coordinator::State::follow_assignment(const Contract& contract, WantedReplica& wanted) const {
  const auto assigned = assigned_.find(contract.job.id);
  if (assigned == assigned_.end()) return;
  const core::NodeId node = assigned->second;
  if (wanted.replica == core::ReplicaId{1}) {
    return insert_sorted(wanted.avoid, core::FaultDomain::all_but(node));
  }
  // In the host's queue the others may start first, and must leave the node's domains free.
  if (!delegated || !contract.placed.empty()) return;
  const core::NodeSpec& spec = nodes_[node.value].spec;
  insert_sorted(wanted.avoid, core::FaultDomain::of(node));
  if ((contract.distinct & validator::distinct_owner) != 0)
    insert_sorted(wanted.avoid, core::FaultDomain::of(spec.owner));
  if ((contract.distinct & validator::distinct_site) != 0)
    insert_sorted(wanted.avoid, core::FaultDomain::of(spec.site));
}

void Coordinator::State::replica_left(core::JobId job, core::ReplicaId replica, core::Time now) {
  Contract* contract = jobs.find(job);
  if (contract == nullptr) return;
  const Task* task = contract->find(replica);
  if (task == nullptr || !task->running) return;
  tell_engine(scheduler::ReplicaEnded{task->id, only_start, scheduler::ReplicaEnd::completed}, now);
  for (Place& place : contract->placed) {
    if (place.replica == replica && place.started)
      place.took = now - *std::exchange(place.started, std::nullopt);
  }
  for (const core::NodeId node : leaving_) remove_if_idle(node, now);
  std::erase_if(leaving_, [this](core::NodeId node) { return !nodes_[node.value].known; });
  remove_task(*contract, replica, now);
}

void Coordinator::State::replica_failed(core::JobId job, core::ReplicaId replica) {
  Contract* contract = jobs.find(job);
  if (contract == nullptr) return;
  for (Place& place : contract->placed) {
    if (place.replica == replica) place.came_to_nothing = true;
  }
}

void Coordinator::State::remove_task(Contract& contract, core::ReplicaId replica, core::Time now) {
  if (const Task* const task = contract.find(replica)) restrictions.take(task->id);
  contract.tasks.erase_if([&](const Task& task) { return task.replica == replica; });
  submit_next(contract, now);
  forget_if_over(contract.job.id);
}

void Coordinator::State::forget_if_over(core::JobId job) {
  // As long as the validator knows it, a conviction or a dispute may ask for another replica.
  if (validator.knows(job)) return;
  const Contract* contract = jobs.find(job);
  if (contract == nullptr || !contract->tasks.empty() || !contract->wanted.empty()) return;
  jobs.forget(job);
  if (!assigned_.empty()) assigned_.erase(job);
}

/// The engine is given one replica of a job after the other, each with the places of those before
/// it. A host's own scheduler gets all of them at once: there a wait counts from the submission.
bool Coordinator::State::may_submit_more(const Contract& contract) const {
  return delegated || !contract.has_waiting_task();
}

void Coordinator::State::submit_next(Contract& contract, core::Time now) {
  if (contract.wanted.empty() || !may_submit_more(contract)) return;
  WantedReplica wanted = jobs.take_wanted(contract);
  submit(contract, wanted, now);
}

void Coordinator::State::submit(Contract& contract, WantedReplica& wanted, core::Time now,
                                Choice choice) {
  // A rerun is for the very node that another replica was on.
  const bool is_apart = delegated || wanted.purpose != validator::Purpose::rerun;
  if (is_apart && !contract.placed.empty()) avoid_domains_of_placed(contract, wanted);
  if (!assigned_.empty()) follow_assignment(contract, wanted);
  core::Job task = contract.job;
  if (draws_nodes) mark_if_check(contract, wanted);
  wanted.request.min_speed_permille = min_speed_for(contract, wanted, now);
  task.id = jobs.new_task(contract, wanted);
  if ((wanted.request.min_speed_permille != 0 || !expected.is_empty()) && !delegated)
    retriable_[task.id] = wanted;
  if (draws_nodes && !delegated) restrict_nodes(contract, task.id, wanted, choice, now);
  task.request = wanted.request;
  std::uint64_t place = contract.arrival * places_per_job + wanted.replica.value;
  if (wanted.purpose == validator::Purpose::control) {  // it must not wait behind a long queue
    task.submit = {};
    place = contract.arrival;
  }
  const scheduler::Ticket ticket =
      draws_nodes ? validator.ticket(contract.job.id, wanted.replica) : 0;
  tell_engine(
      scheduler::JobSubmitted{.job = task, .place = place, .avoid = wanted.avoid, .ticket = ticket},
      now);
}

void Coordinator::State::avoid_domains_of_placed(const Contract& contract, WantedReplica& wanted) {
  std::vector<core::FaultDomain>& avoid = wanted.avoid;
  std::vector<core::FaultDomain>& own = scratch_domains_;
  list_domains_of_placed(contract, wanted.request, wanted.purpose, own);
  // Most often the validator has named all of them.
  if (std::includes(avoid.begin(), avoid.end(), own.begin(), own.end())) return;
  avoid.insert(avoid.end(), own.begin(), own.end());
  core::canonicalise(avoid);
}

void Coordinator::State::list_domains_of_placed(const Contract& contract,
                                                const core::Request& request,
                                                validator::Purpose purpose,
                                                std::vector<core::FaultDomain>& domains) const {
  domains.clear();
  if (purpose == validator::Purpose::experiment) return;
  const bool for_judge = is_for_judge(request);
  // Trusted nodes are one tier of few owners: among them only the machine has to be another one.
  const auto may_share = [&](validator::Distinct kind, const core::NodeSpec& spec) {
    return for_judge && kind != validator::distinct_machine && is_trusted(spec);
  };
  // One kind after the other, in the order of kinds: nodes ascend, and so do their owners as a
  // rule, which leaves nothing to be sorted.
  const auto add = [&](validator::Distinct kind, auto domain_of) {
    if ((contract.distinct & kind) == 0) return;
    for (const Place& place : contract.placed) {
      if (place.came_to_nothing && kind != validator::distinct_machine) continue;
      for (std::uint32_t node = place.nodes.first; node <= place.nodes.last; ++node) {
        const core::NodeSpec& spec = nodes_[node].spec;
        if (!may_share(kind, spec)) domain_of(core::NodeId{node}, spec);
      }
    }
  };
  add(validator::distinct_owner, [&](core::NodeId, const core::NodeSpec& spec) {
    domains.push_back(core::FaultDomain::of(spec.owner));
  });
  add(validator::distinct_site, [&](core::NodeId, const core::NodeSpec& spec) {
    domains.push_back(core::FaultDomain::of(spec.site));
  });
  add(validator::distinct_rack, [&](core::NodeId, const core::NodeSpec& spec) {
    if (spec.rack != core::RackId{}) domains.push_back(core::FaultDomain::of(spec.rack));
  });
  add(validator::distinct_machine, [&](core::NodeId node, const core::NodeSpec&) {
    domains.push_back(core::FaultDomain::of(node));
  });
  core::canonicalise(domains);
}

// --- what the validator decides

bool Coordinator::State::decide(core::Time now) {
  const std::span<const validator::Decision> decisions = validator.decide(now);
  // What takes the place of a replica may go to its owner, and may be asked for before it is
  // cancelled.
  for (const validator::Decision& decision : decisions) {
    const auto* const cancel = std::get_if<validator::CancelReplica>(&decision);
    if (cancel != nullptr) replica_failed(cancel->job, cancel->replica);
  }
  for (const validator::Decision& decision : decisions) {
    std::visit([&](const auto& alternative) { on(alternative, now); }, decision);
  }
  const bool decided = !decisions.empty();
  for (const core::JobId job : validator.forgotten()) forget_if_over(job);
  for (const validator::ReplicaUnplaceable& replica : unplaceable_) validator.apply(replica, now);
  unplaceable_.clear();
  return decided;
}

core::Request Coordinator::State::request_of(const Contract& contract,
                                             const validator::SendReplica& send) const {
  core::Request request = contract.job.request;
  request.min_trust = std::max(request.min_trust, bucket_number(send.min_trust));
  if (send.host_class != core::HostClassId{}) request.host_class = send.host_class;
  request.tiers = tiers_for(request.tiers, send.min_trust == validator::TrustBucket::trusted);
  return request;
}

core::TierMask Coordinator::State::tiers_for(core::TierMask of_job, bool is_judge) const {
  if (is_judge) return trusted_tiers;
  return (of_job & ~trusted_tiers) != 0 ? of_job & ~trusted_tiers : of_job;
}

void Coordinator::State::list_domains_to_avoid(const validator::SendReplica& send,
                                               std::vector<core::FaultDomain>& avoid) const {
  avoid.assign(send.avoid.begin(), send.avoid.end());
  if (send.other_than != core::HostClassId{}) {
    insert_sorted(avoid, core::FaultDomain::of(send.other_than));
  }
  // Under earlier rule sets nexad lists all other nodes, and its event logs must replay.
  if (send.only_node && (draws_nodes || spreads_work)) {
    avoid.push_back(core::FaultDomain::all_but(*send.only_node));
  } else if (send.only_node) {
    for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
      if (nodes_[node].known && core::NodeId{node} != *send.only_node) {
        insert_sorted(avoid, core::FaultDomain::of(core::NodeId{node}));
      }
    }
  }
}

void Coordinator::State::on(const validator::SendReplica& send, core::Time now) {
  Contract* contract = jobs.find(send.job);
  if (contract == nullptr) {
    unplaceable_.push_back({send.job, send.replica});
    return;
  }
  WantedReplica& wanted = scratch_wanted_;
  wanted.replica = send.replica;
  wanted.request = request_of(*contract, send);
  wanted.purpose = send.purpose;
  list_domains_to_avoid(send, wanted.avoid);
  if (contract->wanted.empty() && may_submit_more(*contract)) {
    submit(*contract, wanted, now);
  } else {
    jobs.want(*contract, wanted);
  }
}

void Coordinator::State::on(const validator::CancelReplica& cancel, core::Time now) {
  Contract* contract = jobs.find(cancel.job);
  if (contract == nullptr) return;
  if (jobs.withdraw_wanted(*contract, cancel.replica)) {
    // Others may have waited behind it for an expected node.
    if (!contract->has_waiting_task()) expected.note_change(now);
    return;
  }
  const Task* task = contract->find(cancel.replica);
  if (task == nullptr) return;
  const bool running = task->running;
  tell_engine(scheduler::JobCancelled{task->id}, now);
  if (!running) remove_task(*contract, cancel.replica, now);
}

void Coordinator::State::on(const validator::Quarantine& quarantine, core::Time now) {
  commands.add(quarantine);
  Node& node = nodes_[quarantine.node.value];
  const bool was_quarantined = std::exchange(node.quarantined, true);
  if (quarantine.why != validator::QuarantineReason::expelled) {
    if (!was_quarantined && node.known) tell_availability(quarantine.node, now);
    return;
  }
  // Nothing will ever be placed there again. As long as the engine knew the node, a job that only
  // such nodes could take would wait for ever instead of being rejected.
  if (std::exchange(node.expelled, true)) return;
  remove_if_idle(quarantine.node, now);
  if (!node.known) return;
  leaving_.push_back(quarantine.node);
  if (!was_quarantined) tell_availability(quarantine.node, now);
}

void Coordinator::State::on(const validator::Release& release, core::Time now) {
  commands.add(release);
  Node& node = nodes_[release.node.value];
  if (!std::exchange(node.quarantined, node.expelled) || node.expelled) return;
  tell_availability(release.node, now);
}

void Coordinator::State::on(const validator::NodeAssessed& assessed, core::Time now) {
  commands.add(assessed);
  Node& node = nodes_[assessed.node.value];
  if (assessed.status != validator::NodeStatus::pardoned || !node.expelled) return;
  node.expelled = false;
  std::erase(leaving_, assessed.node);
  if (std::exchange(node.known, true)) return;
  tell_engine(scheduler::NodeAdded{assessed.node, node.spec}, now);
  const auto wanted = std::exchange(node.wanted_while_expelled, std::nullopt);
  set_availability(assessed.node, wanted.value_or(node.availability), now);
}

void Coordinator::State::on(const validator::TrustChanged& changed, core::Time now) {
  commands.add(changed);
  Node& node = nodes_[changed.node.value];
  node.spec.trust_bucket = bucket_number(changed.bucket);
  if (!node.known) return;
  tell_engine(scheduler::NodeChanged{changed.node, node.spec}, now);
}

// --- what the engine decides

bool Coordinator::State::place(core::Time now) {
  if (!engine_was_told_ && now < engine.wakeup_or_never()) return false;
  engine_was_told_ = false;
  ++steps;
  const auto may_wait = [this, now](core::JobId task) {
    Contract& contract = *jobs.find(jobs.job_of(task));
    return !expected.is_empty() &&
           should_wait(contract, wishes_of(*contract.find(jobs.replica_of(task))), now);
  };
  const std::span<const scheduler::Command> list =
      delegated ? delegated->step(now, may_wait) : engine.step(now);
  if (recorder != nullptr && !delegated) recorder->on_step(now, list);
  for (const scheduler::Command& command : list) {
    add_to_hash(hash, command);
    std::visit([&](const auto& alternative) { on(alternative, now); }, command);
  }
  const bool placed = !list.empty();
  if (delegated) tell_what_waits();
  // Only now, since the engine's commands are gone as soon as it is told of anything.
  for (const core::JobId job : next_to_submit_) {
    if (Contract* contract = jobs.find(job)) submit_next(*contract, now);
  }
  next_to_submit_.clear();
  for (const core::JobId task : std::exchange(restricted_in_vain_, {})) {
    lift_restriction(task, now, true);
  }
  return placed;
}

void Coordinator::State::on(const scheduler::StartReplica& start, core::Time now) {
  prefetch(core::NodeId{start.nodes.front().nodes.first}, core::Prefetch::record);
  const core::JobId job = jobs.job_of(start.job);
  const core::ReplicaId replica = jobs.replica_of(start.job);
  Contract& contract = *jobs.find(job);
  contract.find(replica)->running = true;
  restrictions.take(start.job);
  retriable_.erase(start.job);
  if (draws_nodes)
    note_start(contract, replica, core::NodeId{start.nodes.front().nodes.first}, now);
  scratch_nodes_.clear();
  const bool has_one_node = start.nodes.size() == 1 && start.nodes.front().nodes.size() == 1;
  for (const scheduler::NodeShare& share : start.nodes) {
    const std::uint32_t slots = has_one_node ? 0 : share.slots_per_node;
    if (!delegated)
      contract.placed.push_back({.replica = replica, .nodes = share.nodes, .slots = slots});
    for (std::uint32_t node = share.nodes.first; node <= share.nodes.last; ++node) {
      scratch_nodes_.emplace_back(node);
    }
  }
  for (Place& place : contract.placed) {
    if (measures_speeds && place.replica == replica) place.started = now;
  }
  validator.apply(validator::ReplicaPlaced{job, replica, scratch_nodes_}, now);
  scheduler::StartReplica named = start;
  named.job = job;
  named.replica = replica;
  commands.add(named);
  next_to_submit_.push_back(job);
}

void Coordinator::State::on(const scheduler::CancelReplica& cancel, core::Time /*now*/) {
  scheduler::CancelReplica named = cancel;
  named.job = jobs.job_of(cancel.job);
  named.replica = jobs.replica_of(cancel.job);
  commands.add(named);
}

void Coordinator::State::on(const scheduler::SuspendReplica& /*change*/, core::Time /*now*/) {
  NEXA_ASSERT(false, "a site with validation preempts only by requeueing");
}

void Coordinator::State::on(const scheduler::RejectJob& reject, core::Time now) {
  if (restrictions.find(reject.job) != nullptr) return restricted_in_vain_.push_back(reject.job);
  const core::JobId job = jobs.job_of(reject.job);
  const core::ReplicaId replica = jobs.replica_of(reject.job);
  Contract& contract = *jobs.find(job);
  contract.tasks.erase_if([&](const Task& task) { return task.replica == replica; });
  auto wishes = retriable_.extract(reject.job);
  if (wishes && wishes.mapped().request.min_speed_permille != 0) {
    contract.run_limit = {};  // too few nodes are fast enough
    jobs.want_first(contract, std::move(wishes.mapped()));
  } else if (wishes && should_wait(contract, wishes.mapped(), now)) {
    jobs.want_first(contract, std::move(wishes.mapped()));
    return expected.hold(contract.job);
  } else {
    validator.apply(validator::ReplicaUnplaceable{job, replica}, now);
  }
  next_to_submit_.push_back(job);
}

}  // namespace nexa::coordinator
