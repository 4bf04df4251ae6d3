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

scheduler::PolicySet with_draws(scheduler::PolicySet policies, bool draws_nodes) {
  policies.draws_nodes = draws_nodes;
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
      numbers_per_tier(config.policies.numbers_per_tier),
      draws_nodes(config.validation.features().draws_nodes()),
      spreads_work(config.policies.spreads_work),
      engine(with_draws(std::move(config.policies), draws_nodes)),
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
  engine.set_draws_nodes(draws_nodes);
}

void Coordinator::State::add_node(core::NodeId node, const core::NodeSpec& spec, core::Time now,
                                  bool inherits) {
  if (node.value >= nodes_.size()) nodes_.resize(node.value + 1);
  if (nodes_[node.value].known || nodes_[node.value].expelled) return;
  const bool trusted = is_trusted(spec);
  Node& known = nodes_[node.value];
  known = {.spec = spec, .known = true};
  known.spec.trust_bucket =
      bucket_number(trusted ? validator::TrustBucket::trusted : validator::TrustBucket::newcomer);
  tell_engine(scheduler::NodeAdded{node, known.spec}, now);
  validator.apply(
      validator::NodeJoined{.node = node,
                            .owner = spec.owner,
                            .site = spec.site,
                            .rack = spec.rack,
                            .machine = validator::MachineId{node.value + std::uint64_t{1}},
                            .host_class = spec.host_class,
                            .trusted = trusted,
                            .tier = static_cast<std::uint32_t>(spec.tier.value / numbers_per_tier),
                            .inherits = inherits},
      now);
}

void Coordinator::State::set_gpu_memory(core::NodeId node, std::uint32_t mib, core::Time now) {
  Node& changed = nodes_[node.value];
  changed.spec.gpu_memory_mib = mib;
  if (changed.known) tell_engine(scheduler::NodeChanged{node, changed.spec}, now);
}

void Coordinator::State::set_host_class(core::NodeId node, core::HostClassId host_class,
                                        core::Time now) {
  Node& changed = nodes_[node.value];
  if (std::exchange(changed.spec.host_class, host_class) == host_class) return;
  validator.apply(validator::NodeClassChanged{node, host_class}, now);
  if (changed.known) tell_engine(scheduler::NodeChanged{node, changed.spec}, now);
}

void Coordinator::State::change_node(core::NodeId node, const core::NodeSpec& spec,
                                     core::Time now) {
  Node& changed = nodes_[node.value];
  const bool is_resized = changed.spec.capacity != spec.capacity;
  changed.spec.tier = spec.tier;
  changed.spec.price_per_core_hour = spec.price_per_core_hour;
  changed.spec.capacity = spec.capacity;
  if (!changed.known) return;
  if (!is_resized) return tell_engine(scheduler::NodeChanged{node, changed.spec}, now);
  NEXA_ASSERT(is_idle(node), "only an idle node changes its capacity");
  tell_engine(scheduler::NodeRemoved{node}, now);
  tell_engine(scheduler::NodeAdded{node, changed.spec}, now);
  tell_availability(node, now);
}

void Coordinator::State::assign(core::JobId job, core::NodeId node, core::Time now) {
  Contract* contract = jobs.find(job);
  if (contract == nullptr) return;
  assigned_[job] = node;
  const std::vector<Task> waiting(contract->tasks.begin(), contract->tasks.end());
  for (const Task& task : waiting) {
    WantedReplica wanted{
        .replica = task.replica, .request = {}, .avoid = {}, .purpose = task.purpose};
    if (delegated) {
      const auto avoid = delegated->domains_to_avoid(task.id);
      wanted.avoid.assign(avoid.begin(), avoid.end());
      follow_assignment(*contract, wanted);
      delegated->ask_again(task.id, std::move(wanted.avoid));
      engine_was_told_ = true;
      continue;
    }
    std::tie(wanted.request, wanted.avoid) = engine.wishes_of(task.id);
    if (auto restriction = restrictions.take(task.id)) wanted = restriction->unrestricted;
    tell_engine(scheduler::JobCancelled{task.id}, now);
    contract->tasks.erase_if([&](const Task& one) { return one.id == task.id; });
    submit(*contract, wanted, now);
  }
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

void Coordinator::State::set_availability(core::NodeId node, core::NodeAvailability wanted,
                                          core::Time now) {
  if (node.value >= nodes_.size()) return;
  Node& known = nodes_[node.value];
  if (!known.known && !known.expelled) return;
  // An expelled node may be pardoned, and is then as available as its host has said.
  validator.apply(validator::NodePaused{node, wanted != core::NodeAvailability::up}, now);
  if (!known.known) {
    known.wanted_while_expelled = wanted;
    return;
  }
  const bool was_down = known.availability == core::NodeAvailability::down;
  const bool is_down = wanted == core::NodeAvailability::down;
  known.availability = wanted;
  tell_availability(node, now);
  // nexad cannot tell whether an agent is down or paused, so no decision may depend on it.
  if (is_down && !was_down && !draws_nodes) validator.apply(validator::NodeLeft{node}, now);
  if (!is_down && was_down) validator.apply(validator::NodeReturned{node}, now);
}

void Coordinator::State::tell_availability(core::NodeId node, core::Time now) {
  const Node& known = nodes_[node.value];
  const bool is_kept_out = known.quarantined && known.availability == core::NodeAvailability::up;
  if (known.quarantined || known.availability != core::NodeAvailability::up) {
    restrictions.end_for(node, now);
  }
  tell_engine(scheduler::NodeStateChanged{node, is_kept_out ? core::NodeAvailability::draining
                                                            : known.availability},
              now);
}

void Coordinator::State::remove_if_idle(core::NodeId node, core::Time now) {
  Node& known = nodes_[node.value];
  if (!known.known || !is_idle(node)) return;
  known.known = false;
  tell_engine(scheduler::NodeRemoved{node}, now);
}

void Coordinator::State::replica_left(core::JobId job, core::ReplicaId replica, core::Time now) {
  Contract* contract = jobs.find(job);
  if (contract == nullptr) return;
  const Task* task = contract->find(replica);
  if (task == nullptr || !task->running) return;
  tell_engine(scheduler::ReplicaEnded{task->id, only_start, scheduler::ReplicaEnd::completed}, now);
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
  task.id = jobs.new_task(contract, wanted);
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
  if (send.min_trust == validator::TrustBucket::trusted) {
    request.tiers = trusted_tiers;
  } else if ((request.tiers & ~trusted_tiers) != 0) {
    request.tiers &= ~trusted_tiers;
  }
  return request;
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
  if (contract == nullptr || jobs.withdraw_wanted(*contract, cancel.replica)) return;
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
  const auto wakeup = engine.next_wakeup();
  if (!engine_was_told_ && !(wakeup && *wakeup <= now)) return false;
  engine_was_told_ = false;
  ++steps;
  const std::span<const scheduler::Command> list =
      delegated ? delegated->step(now) : engine.step(now);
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
  if (draws_nodes)
    note_start(contract, replica, core::NodeId{start.nodes.front().nodes.first}, now);
  scratch_nodes_.clear();
  for (const scheduler::NodeShare& share : start.nodes) {
    if (!delegated) contract.placed.push_back({replica, share.nodes});
    for (std::uint32_t node = share.nodes.first; node <= share.nodes.last; ++node) {
      scratch_nodes_.emplace_back(node);
    }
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
  validator.apply(validator::ReplicaUnplaceable{job, replica}, now);
  next_to_submit_.push_back(job);
}

}  // namespace nexa::coordinator
