#include "daemon/state/calendar.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>

namespace nexa::daemon {

void Calendar::apply(const ClockSet& fact) {
  const core::Duration change = fact.since + fact.offset - date_of(fact.since);
  const bool ends_doubt = is_doubted() && fact.source != ClockSource::none;
  if (ends_doubt && std::chrono::abs(change) > core::seconds(1)) ++corrections_;
  std::erase_if(periods_, [&](const Period& period) { return period.since >= fact.since; });
  if (fact.offset != offset()) periods_.push_back({fact.since, fact.offset});
  if (fact.source == ClockSource::none) {
    doubted_since_ = std::min(doubted_since_, fact.since);
    return;
  }
  if (fact.missed != core::Duration{}) gaps_.push_back({fact.since, fact.missed});
  confirmed_offset_ = fact.offset;
  doubted_since_ = core::never;
}

core::Time Calendar::date_of(core::Time time) const {
  const auto later = std::ranges::upper_bound(periods_, time, {}, &Period::since);
  return later == periods_.begin() || time == core::never ? time : time + std::prev(later)->offset;
}

core::Time Calendar::time_of(core::Time date) const {
  core::Time end = core::never;
  for (auto period = periods_.rbegin(); period != periods_.rend(); ++period) {
    if (date - period->offset >= period->since) return std::min(date - period->offset, end);
    end = period->since;
  }
  return std::min(date, end);
}

core::Duration Calendar::age(core::Time then, core::Time now) const {
  core::Duration passed = now - then;
  for (const Gap& gap : gaps_) {
    if (then < gap.before && gap.before <= now) passed += gap.length;
  }
  return std::max(passed, core::Duration{});
}

}  // namespace nexa::daemon
