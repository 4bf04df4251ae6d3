// What a node takes over from the other nodes of its owner when it joins, so that a new name does
// not clear a record.

#include <algorithm>

#include "validator/state.hpp"

namespace nexa::validator {

void NodeBook::inherit_strikes(NodeSlot node, core::Time now) {
  MachineRecord& heir = machine_of(node);
  const MachineRecord* worst = nullptr;
  std::uint32_t most = 0;
  for (const std::uint32_t number : struck_.of(heir.owner)) {
    const MachineRecord& other = machines_[number];
    if (other.trusted) continue;
    const std::uint32_t count = strikes_that_count(other);
    if (other.strikes.empty() || count == 0 || count < most) continue;
    worst = &other;
    most = count;
  }
  if (worst == nullptr) return;
  // The next strike expels it, but it does not begin expelled.
  const std::size_t count =
      std::min<std::size_t>({most, worst->strikes.size(), config_.strikes_to_expel - 1});
  heir.strikes.assign(worst->strikes.end() - static_cast<std::ptrdiff_t>(count),
                      worst->strikes.end());
  for (Strike& strike : heir.strikes) strike.at_result = 0;
  heir.inherited -= std::min(heir.inherited, static_cast<std::uint32_t>(count));
  if (count > 0) struck_.insert(number_of(heir), heir.owner);
  heir.wrong.level = worst->wrong.level;
  if (worst->quarantined_for == QuarantineReason::wrong && worst->quarantined_until > now) {
    quarantine(heir, *worst->quarantined_until, QuarantineReason::wrong);
  }
  if (!worst->expelled) return;
  // The owner's next node waits four times as long with each expulsion. An owner of many good
  // nodes loses one now and then, so the count is taken per node without a strike.
  const auto good = std::count_if(machines_.begin(), machines_.end(), [&heir](const auto& other) {
    return other.owner == heir.owner && other.strikes.empty() && other.owner_history == 0;
  });
  constexpr core::Duration longest_wait = core::seconds(std::int64_t{365} * 86'400);
  core::Duration wait = config_.wrong.first;
  for (std::int64_t i = 0; i < owners_[heir.owner].expelled / (1 + good); ++i) {
    wait = wait > longest_wait / 4 ? longest_wait : 4 * wait;
  }
  const core::Time until = later(worst->strikes.back().time, wait);
  if (until > now) quarantine(heir, until, QuarantineReason::admission);
}

void ValidatorState::inherit_suspicion(NodeSlot node) {
  MachineRecord& heir = nodes.machine_of(node);
  const Suspicion* worst = nullptr;
  for (const std::uint32_t number : losers.of(heir.owner)) {
    const MachineRecord& other = nodes.machines()[number];
    const Suspicion& open = other.suspicion;
    if (other.trusted) continue;
    if (!open.needs_replication() && open.kept_off.empty()) continue;
    if (worst == nullptr || open.losses.size() > worst->losses.size()) worst = &open;
  }
  if (worst == nullptr || worst->losses.empty()) return;
  Suspicion& suspicion = heir.suspicion;
  for (const Loss& loss : worst->losses) {
    if (worst->suspect) {
      suspect(heir, node, loss);
    } else {
      suspicion.losses.push_back(loss);
    }
  }
  losers.insert(nodes.node(node).machine, heir.owner);
  suspicion.probation = worst->probation;
  if (worst->suspect) nodes.owe_controls(heir, std::max(worst->controls_owed, 1U));
  review(heir);
}

}  // namespace nexa::validator
