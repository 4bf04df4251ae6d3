#pragma once

#include <optional>
#include <string>

#include "daemon/events/host_clock.hpp"
#include "daemon/state/calendar.hpp"
#include "daemon/store/state_store.hpp"

namespace nexa::daemon {

/// Gives event time, and the events that keep the `Calendar` in step with the wall clock.
///
/// Event time advances only by time that is known to have passed: by the machine's uptime, and
/// across a reboot by the wall clock if the gap is short or NTP vouches for it.
class EventClock {
 public:
  /// A larger step of the wall clock needs a second source.
  static constexpr core::Duration largest_step = core::seconds(300);
  /// So does a longer downtime, unless the machine has kept running.
  static constexpr core::Duration longest_plain_downtime = core::seconds(3600);

  /// `host` and `store` must outlive this. `mark_file` relates event time to the uptime for the
  /// next start. Without one, the wall clock counts as synchronized.
  EventClock(const HostClock& host, const StateStore& store, std::string mark_file);

  [[nodiscard]] core::Time now() const { return origin_ + host_.uptime(); }
  /// The event that the wall clock calls for, if any. Ask again after recording it.
  [[nodiscard]] std::optional<ClockSet> follow();
  /// Ends a doubt in favour of the wall clock. `has_time_passed`: a jump forward was downtime, and
  /// not the correction of a clock that had been behind.
  [[nodiscard]] ClockSet confirm(ClockSource source, bool has_time_passed) const;

 private:
  struct Mark {
    core::Duration time{};
    core::Duration uptime{};
    std::string boot;
    bool was_synchronized = true;
  };

  [[nodiscard]] HostClock::Wall wall() const;
  [[nodiscard]] core::Time resumed_time(const Mark& mark) const;
  void correct_the_past(ClockSet& fact) const;
  [[nodiscard]] Mark read_mark() const;
  void write_mark();

  const HostClock& host_;
  const StateStore& store_;
  std::string mark_file_;
  core::Time origin_{};  ///< at an uptime of zero
  /// Whether NTP has vouched for the confirmed dates. True if an earlier release recorded them.
  bool was_synchronized_ = true;
  core::Time next_mark_{};
};

}  // namespace nexa::daemon
