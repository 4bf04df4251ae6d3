// How the nodes of a coordinator join, change and leave.

#include <utility>

#include "coordinator/coordinator_state.hpp"
#include "core/assert.hpp"

namespace nexa::coordinator {

void Coordinator::State::add_node(core::NodeId node, const core::NodeSpec& spec, core::Time now,
                                  bool inherits) {
  if (node.value >= nodes_.size()) nodes_.resize(node.value + 1);
  if (nodes_[node.value].known || nodes_[node.value].expelled) return;
  const bool trusted = is_trusted(spec);
  Node& known = nodes_[node.value];
  known = {.spec = spec, .known = true};
  known.spec.trust_bucket = static_cast<std::uint8_t>(trusted ? validator::TrustBucket::trusted
                                                              : validator::TrustBucket::newcomer);
  tell_engine(scheduler::NodeAdded{node, known.spec}, now);
  speeds.declare(node, spec.speed_permille);
  short_speeds.declare(node, spec.speed_permille);
  expected.note_change(now);
  validator::NodeJoined joined = joining_of(node);
  joined.inherits = inherits;
  validator.apply(joined, now);
}

validator::NodeJoined Coordinator::State::joining_of(core::NodeId node) const {
  const core::NodeSpec& spec = nodes_[node.value].spec;
  return {.node = node,
          .owner = spec.owner,
          .site = spec.site,
          .rack = spec.rack,
          .machine = validator::MachineId{node.value + std::uint64_t{1}},
          .host_class = spec.host_class,
          .trusted = is_trusted(spec),
          .tier = (tier_ranks.empty() ? spec.tier : tier_ranks[spec.tier.value]).value};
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
  expected.note_change(now);
  if (!is_resized) return tell_engine(scheduler::NodeChanged{node, changed.spec}, now);
  NEXA_ASSERT(is_idle(node), "only an idle node changes its capacity");
  tell_engine(scheduler::NodeRemoved{node}, now);
  tell_engine(scheduler::NodeAdded{node, changed.spec}, now);
  tell_availability(node, now);
}

void Coordinator::State::revise_node(core::NodeId node, const core::NodeSpec& spec,
                                     core::Time now) {
  speeds.declare(node, spec.speed_permille);
  short_speeds.declare(node, spec.speed_permille);
  core::NodeSpec& own = nodes_[node.value].spec;
  own.speed_permille = speed_of(node);
  own.gpu_type = spec.gpu_type;
  own.gpu_memory_mib = spec.gpu_memory_mib;
  own.owner = spec.owner;
  own.site = spec.site;
  own.rack = spec.rack;
  change_node(node, spec, now);
  validator.apply(validator::NodeRevised{joining_of(node)}, now);
  restrictions.end_for(node, now);
  if (measures_speeds) next_review = now;
}

void Coordinator::State::expect_node(core::NodeId node, const std::optional<core::NodeSpec>& spec,
                                     core::Time now) {
  const bool is_first = expected.is_empty();
  if (!expected.set(node, spec)) return;
  expected.note_change(now);
  if (delegated) {
    delegated->review_waiting();
    engine_was_told_ = true;
  } else if (is_first) {
    for (const core::JobId task : engine.waiting_jobs())
      retriable_[task] = wishes_of(*jobs.find(jobs.job_of(task))->find(jobs.replica_of(task)));
  }
}

bool Coordinator::State::should_wait(const Contract& contract, const WantedReplica& wanted,
                                     core::Time now) const {
  using validator::Purpose;
  core::Request request = wanted.request;
  request.min_speed_permille = 0;
  // The validator does without other replicas, and asks for less if trust or a class is lacking.
  const bool is_last_resort =
      (wanted.purpose == Purpose::work || wanted.purpose == Purpose::quorum ||
       wanted.purpose == Purpose::audit) &&
      request.min_trust == contract.job.request.min_trust &&
      request.host_class == core::HostClassId{};
  return is_last_resort && now < contract.job.submit + ExpectedNodes::longest_wait &&
         expected.would_suit(request, wanted.avoid);
}

bool Coordinator::State::release_held(core::Time now) {
  if (now < expected.next_release()) return false;
  for (const core::JobId job : expected.release(now)) {
    if (Contract* const contract = jobs.find(job)) submit_next(*contract, now);
  }
  return true;
}

void Coordinator::State::set_tiers(const std::vector<core::TierId>& ranks, core::TierMask trusted,
                                   core::Time now) {
  trusted_tiers = trusted;
  if (std::exchange(tier_ranks, ranks) == ranks) return;
  engine.set_tier_ranks(ranks);
  if (delegated) delegated->set_tier_ranks(ranks);
  engine_was_told_ = true;
  for (std::uint32_t node = 0; node < nodes_.size(); ++node)
    validator.apply(validator::NodeRevised{joining_of(core::NodeId{node})}, now);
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

}  // namespace nexa::coordinator
