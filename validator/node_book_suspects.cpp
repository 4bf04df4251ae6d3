// The part of `NodeBook` that fault attribution adds: control jobs, the circuit breaker, pardons.
#include <algorithm>
#include <utility>

#include "validator/family_book.hpp"
#include "validator/node_book.hpp"

namespace nexa::validator {

bool NodeBook::takes_work(NodeSlot slot) const {
  const NodeRecord& record = nodes_[slot];
  return record.present && !record.paused && !machines_[record.machine].quarantined_until;
}

void NodeBook::pause(NodeSlot slot, bool paused) {
  if (std::exchange(nodes_[slot].paused, paused) == paused) return;
  paused ? ++paused_ : --paused_;
  if (!paused) owe_controls(machine_of(slot), 0);
}

void NodeBook::owe_controls(MachineRecord& machine, std::uint32_t more) {
  machine.suspicion.controls_owed += more;
  machine.suspicion.control_aborts = 0;
  want_control(machine);
}

void NodeBook::want_control(MachineRecord& machine) {
  Suspicion& suspicion = machine.suspicion;
  if (suspicion.controls_owed == 0 || suspicion.control_wanted ||
      suspicion.control_aborts >= most_control_aborts) {
    return;
  }
  const auto slot = std::find_if(machine.nodes.rbegin(), machine.nodes.rend(),
                                 [this](NodeSlot one) { return takes_work(one); });
  if (slot == machine.nodes.rend()) return;
  suspicion.control_wanted = true;
  out_.emplace_back(ControlWanted{nodes_[*slot].id});
}

bool NodeBook::count_failure(MachineRecord& machine, FailureKind how) {
  if (how == FailureKind::aborted) ++machine.aborted;
  if (how != FailureKind::error && how != FailureKind::no_reply) return false;
  const bool is_error = how == FailureKind::error;
  Run& run = is_error ? machine.errors : machine.late;
  ++run.total;
  return ++run.length >= (is_error ? config_.errors : config_.late).after;
}

bool NodeBook::was_renamed(const MachineRecord& machine,
                           std::map<core::OwnerId, std::uint32_t>& heirs) const {
  if (machine.strikes.empty() && machine.owner_history == 0) return false;
  const NodeRecord& node = nodes_[machine.nodes.back()];
  std::uint32_t& count = heirs[machine.owner];
  const bool is_replaced = count > 0 && !machine.strikes.empty() && (node.paused || !node.present);
  if (is_replaced) --count;
  if (machine.owner_history > 0 || machine.strikes.front().at_result == 0) ++count;
  return is_replaced;
}

bool NodeBook::breaker_allows(const MachineRecord& machine, core::Time now) const {
  const auto is_out = [](const MachineRecord& one) {
    return one.quarantined_until && one.quarantined_for != QuarantineReason::admission;
  };
  if (is_out(machine)) return true;
  const auto tier_of = [this](const MachineRecord& one) { return nodes_[one.nodes.back()].tier; };
  std::uint64_t& closed_until = breaker_closed_until_[tier_of(machine)];
  if (setbacks_ < closed_until) return true;
  std::uint64_t size = 0;
  std::uint64_t out = 0;
  std::map<core::OwnerId, std::uint32_t> heirs;
  for (auto later_first = machines_.rbegin(); later_first != machines_.rend(); ++later_first) {
    const MachineRecord& other = *later_first;
    if (tier_of(other) != tier_of(machine)) continue;
    if (config_.features().inherits_records() && was_renamed(other, heirs)) continue;
    // Otherwise expulsions would add up over the years until the breaker never closed again.
    const bool is_long_gone = other.expelled && !other.strikes.empty() &&
                              later(other.strikes.back().time, config_.evidence_memory) <= now;
    if (is_long_gone) continue;
    ++size;
    if (is_out(other)) ++out;
  }
  const auto most = std::max<std::uint64_t>(1, size * config_.breaker_ppm / 1'000'000);
  if (out >= most) return false;
  closed_until = setbacks_ + most - out;
  return true;
}

bool NodeBook::is_demoted(const MachineRecord& machine) const {
  // A probation this long takes more lost votes than one submitter can cause.
  const std::uint64_t longest_of_one =
      config_.newcomer_results * ((std::uint64_t{1} << std::min(config_.keep_off_after, 16U)) - 1);
  return machine.suspicion.spared || machine.suspicion.probation > longest_of_one;
}

void NodeBook::pardon(MachineRecord& machine) {
  if (machine.expelled) {
    machine.expelled = false;
    count(machine, 1);
    follow_majority();
    std::uint32_t& lost = owners_[machine.owner].expelled;
    if (lost > 0) --lost;
  }
  machine.strikes.clear();
  machine.soft_strikes.clear();
  machine.inherited = 0;
  machine.evidence.bad = 0;
  for (Run* const run : {&machine.errors, &machine.wrong, &machine.late}) {
    run->length = run->level = 0;
  }
  if (machine.quarantined_until) release(machine);
}

}  // namespace nexa::validator
