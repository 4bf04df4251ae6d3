#include "daemon/events/event_clock.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <fstream>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/text/json_record.hpp"
#include "base/text/strict_json.hpp"
#include "daemon/store/checked_file.hpp"
#include "daemon/store/log_survey.hpp"

namespace nexa::daemon {
namespace {

/// Two clocks are not read at the same instant.
constexpr core::Duration clock_noise = core::seconds(1);
/// Keeps the downtime that a reboot seems to have well below `longest_plain_downtime`.
constexpr core::Duration between_marks = core::seconds(300);

void mark_fields(base::JsonRecord& json, auto& mark) {
  json.field("time_us", mark.time);
  json.field("uptime_us", mark.uptime);
  json.field("boot", mark.boot);
  json.field("synchronized", mark.was_synchronized);
}

}  // namespace

EventClock::EventClock(const HostClock& host, const StateStore& store, std::string mark_file)
    : host_(host), store_(store), mark_file_(std::move(mark_file)) {
  const bool is_new = store.cluster() == nullptr;
  const Mark mark = is_new ? Mark{.boot = {}, .was_synchronized = false} : read_mark();
  was_synchronized_ = mark.was_synchronized;
  const core::Time start = is_new ? wall().date : resumed_time(mark);
  origin_ = start - host_.uptime();
}

HostClock::Wall EventClock::wall() const {
  HostClock::Wall read = host_.wall();
  read.is_synchronized = read.is_synchronized || mark_file_.empty();
  return read;
}

core::Time EventClock::resumed_time(const Mark& mark) const {
  const Calendar& calendar = store_.cluster()->calendar();
  const core::Time last =
      std::max(store_.cluster()->time() + core::Duration{1}, core::Time{mark.time});
  if (!mark.boot.empty() && mark.boot == host_.boot())
    return std::max(last, core::Time{mark.time} + (host_.uptime() - mark.uptime));
  const HostClock::Wall read = wall();
  const core::Duration gap = read.date - (last + calendar.offset());
  const bool is_vouched_for = read.is_synchronized && was_synchronized_ && !calendar.is_doubted();
  return gap > core::Duration{} && (gap <= longest_plain_downtime || is_vouched_for) ? last + gap
                                                                                     : last;
}

std::optional<ClockSet> EventClock::follow() {
  const Calendar& calendar = store_.cluster()->calendar();
  const core::Time before = now();
  const HostClock::Wall read = wall();
  const core::Time time = now();
  if (time - before > clock_noise / 2) return std::nullopt;  // the process was suspended
  const core::Duration offset = read.date - time;
  const core::Duration jump = offset - calendar.confirmed_offset();
  const bool has_moved = std::chrono::abs(offset - calendar.offset()) > clock_noise;
  if (calendar.is_doubted()) {
    // The clock is back, perhaps after a reboot whose downtime event time has not counted.
    if (jump >= -largest_step && jump <= longest_plain_downtime &&
        (has_moved || jump <= largest_step)) {
      const bool is_exact = std::chrono::abs(jump) <= clock_noise;
      return ClockSet{calendar.doubted_since(), is_exact ? calendar.confirmed_offset() : offset,
                      ClockSource::agreement};
    }
    if (read.is_synchronized) return confirm(ClockSource::time_service, was_synchronized_);
  }
  if (has_moved) {
    const bool is_small = !calendar.is_doubted() && std::chrono::abs(jump) <= largest_step;
    return ClockSet{time, offset, is_small ? ClockSource::agreement : ClockSource::none};
  }
  if (!calendar.is_doubted() && read.is_synchronized && !std::exchange(was_synchronized_, true))
    next_mark_ = {};
  if (time >= next_mark_) write_mark();
  return std::nullopt;
}

ClockSet EventClock::confirm(ClockSource source, bool has_time_passed) const {
  const Calendar& calendar = store_.cluster()->calendar();
  ClockSet fact{calendar.doubted_since(), wall().date - now(), source};
  const core::Duration jump = fact.offset - calendar.confirmed_offset();
  if (jump < core::Duration{}) correct_the_past(fact);
  if (jump > core::Duration{} && has_time_passed) fact.missed = jump;
  return fact;
}

/// The recorded dates are ahead. The event log shows since when, and what was billed until then.
void EventClock::correct_the_past(ClockSet& fact) const {
  const Cluster& cluster = *store_.cluster();
  const Calendar& calendar = cluster.calendar();
  const core::Duration error = calendar.confirmed_offset() - fact.offset;
  const core::Time date = now() + fact.offset;
  const LogSurvey survey = survey_log(store_, error - std::min(error / 2, largest_step), date);
  if (survey.jump) {
    fact.since = survey.jump->after;
    fact.missed = -std::min(error, calendar.age(survey.jump->before, survey.jump->after));
  }
  if (cluster.billing().until <= date) return;
  const core::Time begun = cluster.billing().since;
  const bool is_known = survey.last_billed || survey.is_whole;
  const core::Time billed = survey.last_billed.value_or(core::Time{}) + core::seconds(1);
  fact.billing_from = is_known && begun <= date ? std::max(begun, billed) : date;
}

EventClock::Mark EventClock::read_mark() const {
  const auto text = read_checked_file(mark_file_, 4096);
  const auto json = text ? base::parse_strict_json(*text, mark_file_) : text.error();
  Mark mark;
  const auto fields = [&](base::JsonRecord& record) { mark_fields(record, mark); };
  return json && base::read_json(*json, mark_file_, fields) ? mark : Mark{};
}

/// Without fsync: an older mark, or none, only makes the next start more careful.
void EventClock::write_mark() {
  const core::Duration uptime = host_.uptime();
  next_mark_ = origin_ + uptime + between_marks;
  if (mark_file_.empty()) return;
  Mark mark{(origin_ + uptime).time_since_epoch(), uptime, host_.boot(), was_synchronized_};
  const std::string partial = mark_file_ + ".new";
  std::ofstream file(partial);
  file << checked_text(base::write_json([&](base::JsonRecord& json) { mark_fields(json, mark); }) +
                       '\n');
  file.close();
  static_cast<void>(file ? std::rename(partial.c_str(), mark_file_.c_str())
                         : std::remove(partial.c_str()));
}

}  // namespace nexa::daemon
