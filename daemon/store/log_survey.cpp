#include "daemon/store/log_survey.hpp"

#include <algorithm>
#include <variant>

namespace nexa::daemon {

LogSurvey survey_log(const StateStore& store, core::Duration least_jump, core::Time today) {
  const Calendar& calendar = store.cluster()->calendar();
  LogSurvey survey;
  std::optional<core::Time> previous;
  bool has_first_event = false;
  const auto take = [&](RecordedFact&& recorded, int /*line*/) -> core::Result<void> {
    const ClusterFact& fact = recorded.fact;
    has_first_event = has_first_event || std::holds_alternative<Founded>(fact);
    // A change of the clock holds from just before its event.
    const auto* const set = std::get_if<ClockSet>(&fact);
    const core::Time time =
        set != nullptr && previous && set->since > *previous ? set->since : recorded.time;
    const bool may_jump = set != nullptr || std::holds_alternative<Restarted>(fact);
    if (may_jump && previous && time < calendar.doubted_since() &&
        calendar.date_of(time) - calendar.date_of(*previous) >= least_jump)
      survey.jump = {*previous, time};
    previous = recorded.time;
    const auto* const billed = std::get_if<SlurmJobsBilled>(&fact);
    if (billed == nullptr) return {};
    for (const SlurmUsage& job : billed->jobs) {
      const core::Time end = core::at_seconds(job.end_s);
      if (end <= today) survey.last_billed = std::max(end, survey.last_billed.value_or(end));
    }
    return {};
  };
  if (!store.log().read_present(take)) return {};
  survey.is_whole = has_first_event;
  return survey;
}

}  // namespace nexa::daemon
