// What a validated simulation does where somebody pays: usage, stakes, and providers who reckon.

#include <algorithm>
#include <utility>
#include <variant>

#include "core/assert.hpp"
#include "simulator/model/amounts.hpp"
#include "simulator/run/validated_simulation.hpp"

namespace nexa::simulator {

void ValidatedSimulation::stop_unpaid(std::span<const coordinator::RefusedStart> refused) {
  for (const coordinator::RefusedStart& start : refused) {
    const std::uint32_t number = given_of(start.job, start.replica).run;
    if (is_killed(number)) continue;
    runs_[number].ending = Ending::abort;
    killed_.push_back(number);
  }
}

bool ValidatedSimulation::watch_stake(core::NodeId node, core::Time now) {
  if (!books_->locks_stakes() || is_trusted(node)) return false;
  // A node gets no more replicas than it can answer for, rather than being refused one by one.
  const bool lacks = !books_->can_answer_for_more(node, coordinator_.may_reuse_stake(node));
  if (std::exchange(identities_[node.value].lacks_stake, lacks) == lacks) return false;
  if (lacks) without_stake_.push_back(node);
  tell_availability(node, now);
  return true;
}

bool ValidatedSimulation::watch_stakes(std::span<const coordinator::CoordinatorCommand> commands,
                                       core::Time now) {
  if (!books_->locks_stakes()) return false;
  bool has_changed = false;
  std::erase_if(without_stake_, [&](core::NodeId node) {
    if (name_of_machine_[identities_[node.value].machine.value] != node) return true;
    const bool has_stake_again = watch_stake(node, now);
    has_changed = has_changed || has_stake_again;
    return has_stake_again;
  });
  for (const coordinator::CoordinatorCommand& command : commands) {
    if (const auto* start = std::get_if<scheduler::StartReplica>(&command)) {
      has_changed |= watch_stake(core::NodeId{start->nodes.front().nodes.first}, now);
    } else if (const auto* convict = std::get_if<validator::Convict>(&command)) {
      has_changed |= watch_stake(convict->node, now);
    }
  }
  return has_changed;
}

void ValidatedSimulation::note_claim(Run& run, const Report& report) const {
  run.computed = run.computed && report.computed;
  // A20 and A17 gain only by what the defences leave them: usage by the node's own word.
  if (!setup_.defences.usage_by_peers) {
    const Wide beyond = Wide{run.run_time.count()} * (report.claimed_permille - std::int64_t{1000});
    run.inflation += core::Duration{static_cast<std::int64_t>(beyond / 1000)};
  }
  if (!setup_.defences.ledger_time) run.inflation += report.end_error - report.start_error;
}

void ValidatedSimulation::tell_books(const Run& run, core::Time now) {
  const core::WorkloadJob& job = workload_.jobs[run.job.value];
  const core::NodeId node = run.nodes.front();
  const core::Duration elapsed = std::max(now - run.start + run.inflation, core::Duration::zero());
  // A replica runs at the pace of its slowest node.
  const Identity& identity = identities_[node.value];
  std::uint32_t speed_permille = identity.speed_permille;
  std::int64_t slowest_ppm = run.nodes.size() > 1 ? INT64_MAX : 0;
  for (const core::NodeId other : run.nodes) {
    const std::uint32_t declared = identities_[other.value].speed_permille;
    speed_permille = std::min(speed_permille, declared);
    if (slowest_ppm == 0) continue;
    const auto measured = books_->paymaster().speed_ppm(other);
    slowest_ppm = std::min(slowest_ppm, measured.value_or(std::int64_t{declared} * 1000));
  }
  const core::Request request = workload_.request_of(job);
  coordinator::ReplicaUse use{.tier = run.tier,
                              .usage = coordinator::usage_of(request, run.cores_held, elapsed),
                              .ending = run.ended,
                              .work = coordinator::work_of(request, elapsed, speed_permille),
                              .held = now - run.start,
                              .owner = identity.owner,
                              .speed_permille = speed_permille,
                              .price_ppm = run.price_ppm,
                              .slowest_speed_ppm = slowest_ppm};
  const core::Duration busy = std::max(use.held - run.idled, core::Duration::zero());
  const Books::Effort effort{coordinator::time_of_cores(busy, run.cores_held), run.computed};
  if (books_->replica_ended(run.job, run.replica, node, std::move(use), effort, now)) {
    tell(validator::AuditRequested{run.job}, now);
  }
}

void ValidatedSimulation::consider_dispute(core::JobId job, core::Time now) {
  const std::uint32_t user = workload_.jobs[job.value].user;
  if (requesters_.rating_after(job, user)) books_->note_rating_refused();
  if (!requesters_.disputes(job, user, jobs_.at(job.value).wrong)) return;
  foresee(now + books_->dispute_window() / 2, Happening::verdict_disputed, job.value);
  ++open_disputes_;
}

void ValidatedSimulation::dispute(core::JobId job, core::Time now) {
  if (books_->bank_is_up() && books_->dispute(job, now)) {
    coordinator_.tell(validator::VerdictDisputed{job}, now);
  } else {
    --open_disputes_;
  }
}

void ValidatedSimulation::on(const validator::DisputeDecided& /*decided*/, core::Time /*now*/) {
  NEXA_ASSERT(open_disputes_ > 0, "a dispute is decided once");
  --open_disputes_;
}

void ValidatedSimulation::let_providers_reckon(core::Time now) {
  ++idle_changes_;
  // What a move costs must be booked.
  if (!books_->bank_is_up()) return;
  std::vector<bool> is_opportunist(absent_.size());
  for (std::uint32_t number = 0; number < absent_.size(); ++number) {
    const core::NodeId machine{number};
    const auto behaviours = population_.behaviours_of(machine);
    is_opportunist[number] =
        std::any_of(behaviours.begin(), behaviours.end(), [](const core::BehaviourShare& share) {
          return std::holds_alternative<core::Opportunist>(share.behaviour);
        });
    if (is_opportunist[number]) {
      population_.set_cheating_pays(machine, cheating_pays(books_->record_of(machine)));
    }
  }
  for (const ProviderMove& move : books_->review(is_opportunist)) {
    // An attacker follows its strategy, also at a loss.
    const bool stays = move.step == ProviderStep::leave && is_attacker(move.node);
    if (!stays && !is_trusted(name_of_machine_[move.node.value])) carry_out(move, now);
  }
}

void ValidatedSimulation::carry_out(const ProviderMove& move, core::Time now) {
  const core::NodeId machine = move.node;
  const core::NodeId known_as = name_of_machine_[machine.value];
  // One that is about to come back under a new name anyway needs no second one.
  if (move.step == ProviderStep::join && !absent_[machine.value]) return;
  books_->note_move(move.step);
  if (move.step != ProviderStep::join) {
    set_availability(known_as, core::NodeAvailability::draining, now);
    books_->node_left(known_as, now);
    absent_[machine.value] = true;
    if (move.step == ProviderStep::leave) return;
  }
  absent_[machine.value] = false;
  if (!books_->has_joined(known_as)) {
    books_->node_joined(known_as, true, now);
    watch_stake(known_as, now);
    set_availability(known_as, core::NodeAvailability::up, now);
    return;
  }
  population_.renew_identity(machine);
  rejoin(machine, now);
}

}  // namespace nexa::simulator
