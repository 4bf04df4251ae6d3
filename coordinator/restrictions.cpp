#include "coordinator/restrictions.hpp"

namespace nexa::coordinator {

void Restrictions::add(core::JobId task, Restriction restriction) {
  if (restriction.until == restriction.since) {
    attempts_.push_back(task);
  } else {
    ends_.emplace(restriction.until, task);
  }
  by_task_.emplace_hint(by_task_.end(), task, std::move(restriction));
}

const Restriction* Restrictions::find(core::JobId task) const {
  const auto found = by_task_.find(task);
  return found == by_task_.end() ? nullptr : &found->second;
}

std::optional<Restriction> Restrictions::take(core::JobId task) {
  auto entry = by_task_.extract(task);
  if (entry.empty()) return std::nullopt;
  ends_.erase({entry.mapped().until, task});
  return std::move(entry.mapped());
}

void Restrictions::reschedule(core::JobId task, core::Time until) {
  ends_.erase({std::exchange(by_task_.at(task).until, until), task});
  ends_.emplace(until, task);
}

void Restrictions::end_for(core::NodeId node, core::Time now) {
  for (auto& [task, restriction] : by_task_) {
    if (restriction.node && *restriction.node != node) continue;
    if (restriction.node) restriction.next = Choice::drawn;  // so that pausing chooses nothing
    reschedule(task, now);
  }
}

std::optional<core::JobId> Restrictions::due(core::Time now) const {
  if (ends_.empty() || ends_.begin()->first > now) return std::nullopt;
  return ends_.begin()->second;
}

std::vector<core::JobId> Restrictions::take_attempts() {
  std::erase_if(attempts_, [this](core::JobId task) { return !by_task_.contains(task); });
  return attempts_.empty() ? std::vector<core::JobId>() : std::exchange(attempts_, {});
}

std::optional<core::Time> Restrictions::next_end() const {
  return ends_.empty() ? std::nullopt : std::optional(ends_.begin()->first);
}

}  // namespace nexa::coordinator
