// The nodes of a validated simulation: how they register, what they declare, and when they work.

#include <algorithm>

#include "simulator/results/validation_observer.hpp"
#include "simulator/run/validated_simulation.hpp"
#include "tier/demotion.hpp"

namespace nexa::simulator {

void ValidatedSimulation::add_nodes() {
  std::uint32_t node = 0;
  for (const core::NodeGroup& group : platform_.groups) {
    for (std::uint32_t i = 0; i < group.count; ++i, ++node) {
      const core::NodeId machine{node};
      for (const core::BehaviourShare& share : population_.behaviours_of(machine)) {
        const auto* const strategy = std::get_if<core::Strategy>(&share.behaviour);
        if (strategy == nullptr) continue;
        if (!attacker_) attacker_.emplace(*strategy);
        attacker_->add(machine, group.spec.capacity.cores);
      }
      register_node(machine, machine, group.spec_of(i).owner, true, core::Time{});
    }
  }
}

core::NodeSpec ValidatedSimulation::declared_spec(core::NodeId machine, bool is_demoted) const {
  const core::NodeGroup& group = platform_.groups[index_.group_of(machine.value)];
  core::NodeSpec spec = group.spec;
  if (is_demoted) spec.tier = tier::tier_below(spec.tier, setup_.trusted_tiers);
  spec.speed_permille = group.declared_speed_permille.value_or(spec.speed_permille);
  if (books_) spec.price_per_core_hour = books_->listed_price(spec);
  if (!is_attacker(machine)) return spec;
  spec = attacker_->declared(spec);
  if (attacker_->strategy().claims_class) {
    const std::size_t unused = std::max<std::size_t>(platform_.host_classes.size(), 1);
    spec.host_class.value = static_cast<std::uint16_t>(
        std::min<std::size_t>(unused + attacker_->gang_of(machine), UINT16_MAX));
  }
  if (books_) spec.price_per_core_hour = books_->listed_price(spec);
  return spec;
}

void ValidatedSimulation::register_node(core::NodeId node, core::NodeId machine,
                                        core::OwnerId owner, bool is_new, core::Time now) {
  NEXA_ASSERT(node.value == identities_.size(), "identities are numbered without gaps");
  const core::Intent intent = population_.intent_of(machine);
  core::NodeSpec spec = declared_spec(machine);
  spec.owner = owner;
  identities_.push_back({.machine = machine,
                         .owner = owner,
                         .hostile = intent == core::Intent::hostile,
                         .joined = now,
                         .speed_permille = spec.speed_permille,
                         .price_ppm = books_ ? books_->paid_ppm(spec) : ledger::whole_price,
                         .host_class = spec.host_class,
                         .tier = spec.tier});
  if (availability_.next_time() != core::never) runs_on_node_.resize(identities_.size());
  if (is_new) {
    name_of_machine_.push_back(node);
  } else {
    name_of_machine_[machine.value] = node;
    if (is_attacker(machine)) attacker_->rejoined(machine);
  }
  if (insider_) insider_->node_joined(platform_.groups[index_.group_of(machine.value)].name);
  coordinator_.add_node(node, spec, now);
  if (spec.host_class.value < platform_.host_classes.size()) {
    coordinator_.set_host_class(node, spec.host_class,
                                platform_.host_classes[spec.host_class.value], now);
  }
  if (books_) {
    books_->add_node(node, {machine, is_trusted(node), owner});
    absent_[machine.value] = is_new && !books_->takes_part_at_first(machine);
    if (absent_[machine.value]) {
      set_availability(node, core::NodeAvailability::down, now);
    } else {
      books_->node_joined(node, !is_new, now);
      watch_stake(node, now);
    }
  }
  if (attacker_ && !attacker_->is_free(machine)) tell_availability(node, now);
  collector_.identity_joined(node, population_.label_of(machine), intent, is_new);
  if (options_.observer != nullptr) {
    options_.observer->on_identity(node, machine, owner, coordinator_.validator(), now);
  }
}

void ValidatedSimulation::note_rate(core::NodeId node, core::Duration took, core::Time now) {
  Identity& identity = identities_[node.value];
  const std::string kind = tier::kind_of(declared_spec(identity.machine));
  if (!rates_.add(node, kind, {now, tier::rate_of(took)})) return;
  ++(rates_.is_slow(node) ? screening_.found_slow : screening_.recovered);
  if (!setup_.screening->demote) return;
  core::NodeSpec spec = declared_spec(identity.machine, rates_.is_slow(node));
  spec.owner = identity.owner;
  identity.tier = spec.tier;
  if (books_) identity.price_ppm = books_->paid_ppm(spec);
  core::NodeSpec recovered = declared_spec(identity.machine);
  recovered.owner = identity.owner;
  coordinator_.expect_node(node, recovered == spec ? std::nullopt : std::optional(recovered), now);
  coordinator_.revise_node(node, spec, now);
  has_new_tiers_ = true;
}

void ValidatedSimulation::rejoin(core::NodeId machine, core::Time now) {
  const bool keeps_owner =
      is_attacker(machine) ? attacker_->strategy().keeps_owner : setup_.recognises_machines;
  const core::OwnerId owner = keeps_owner ? identities_[name_of_machine_[machine.value].value].owner
                                          : core::OwnerId{next_owner_++};
  register_node(core::NodeId{static_cast<std::uint32_t>(identities_.size())}, machine, owner, false,
                now);
}

void ValidatedSimulation::set_availability(core::NodeId node, core::NodeAvailability availability,
                                           core::Time now) {
  identities_[node.value].availability = availability;
  tell_availability(node, now);
}

void ValidatedSimulation::tell_availability(core::NodeId node, core::Time now) {
  const Identity& identity = identities_[node.value];
  const bool holds_back =
      identity.lacks_stake || (attacker_ && !attacker_->is_free(identity.machine));
  const bool is_up = identity.availability == core::NodeAvailability::up;
  coordinator_.set_availability(
      node, is_up && holds_back ? core::NodeAvailability::draining : identity.availability, now);
}

void ValidatedSimulation::follow_attacker(core::Time now) {
  for (const core::NodeId machine : std::exchange(on_call_, {})) {
    tell_availability(name_of_machine_[machine.value], now);
  }
}

void ValidatedSimulation::change_nodes(core::Time now) {
  while (availability_.next_time() <= now) {
    const NodeChange change = availability_.pop();
    ++idle_changes_;
    if (absent_[change.node.value]) continue;
    const core::NodeId node = name_of_machine_[change.node.value];
    begin_event(now);
    set_availability(node, change.availability, now);
    if (change.availability == core::NodeAvailability::down) lose_replicas(node, now);
  }
}

void ValidatedSimulation::lose_replicas(core::NodeId node, core::Time now) {
  const std::vector<std::uint32_t>& lost = runs_on_node_[node.value];
  while (!lost.empty()) {
    begin_event(now);
    const std::uint32_t number = lost.front();
    runs_[number].ended = coordinator::ReplicaEnding::node_lost;
    fail(runs_[number], validator::FailureKind::node_lost, ReplicaFate::not_needed, now);
    leave(number, now);
  }
}

void ValidatedSimulation::learn(core::NodeId node, const OwnVerdict& verdict, core::Time now) {
  const core::NodeId machine = identities_[node.value].machine;
  // What is found against an abandoned identity is of no concern to its successor.
  if (name_of_machine_[machine.value] != node) return;
  const Reaction reaction = is_attacker(machine)
                                ? Reaction{.comes_back_new = attacker_->learn(machine, verdict)}
                                : population_.learn(machine, verdict);
  if (!reaction.comes_back_new) return;
  set_availability(node, core::NodeAvailability::draining, now);
  if (books_) books_->node_left(node, now);
  foresee(now + std::max(reaction.rest, core::Duration{1}), Happening::node_returns, machine.value);
}

}  // namespace nexa::simulator
