#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/storage/stored.hpp"
#include "core/time.hpp"

namespace nexa::daemon {

/// What vouches for a change of the wall clock.
enum class ClockSource : std::uint8_t {
  none,
  agreement,     ///< the clock is close to the last confirmed date plus the time since
  time_service,  ///< the kernel reports that NTP has synchronized it
  administrator,
};
inline constexpr std::array<std::string_view, 4> clock_source_names{
    "none", "agreement", "time_service", "administrator"};

/// The offset from event time to the calendar changes, also for the past.
struct ClockSet {
  core::Time since{};
  core::Duration offset{};
  ClockSource source = ClockSource::none;
  /// Time that passed just before `since`, and that event time lacks. Negative: it has too much.
  core::Duration missed{};
  /// The date from which Slurm's jobs are billed again; zero: billing goes on where it is.
  core::Time billing_from{};
  std::string by{};
};

/// Maps event time, which only moves forward, to dates, which can be wrong and be corrected.
///
/// Dates follow the wall clock at once, so that they match the machine's files and logs. Whatever
/// deletes, expires or bills uses `age` or `confirmed_offset`, which change only on evidence.
class Calendar {
 public:
  void apply(const ClockSet& fact);

  /// `core::never` stays.
  [[nodiscard]] core::Time date_of(core::Time time) const;
  [[nodiscard]] std::int64_t date_us(core::Time time) const {
    return date_of(time).time_since_epoch().count();
  }
  /// For the end of something that only confirmed time uses up, such as a quarantine.
  [[nodiscard]] core::Time confirmed_date_of(core::Time time) const {
    return time < doubted_since_ || time == core::never ? date_of(time) : time + confirmed_offset_;
  }
  /// The first event time after which no date is earlier than this one.
  [[nodiscard]] core::Time time_of(core::Time date) const;
  /// How much time is known to have passed.
  [[nodiscard]] core::Duration age(core::Time then, core::Time now) const;

  [[nodiscard]] core::Duration offset() const {
    return periods_.empty() ? core::Duration{} : periods_.back().offset;
  }
  [[nodiscard]] core::Duration confirmed_offset() const { return confirmed_offset_; }
  /// Whether the wall clock has jumped, and nothing has confirmed that.
  [[nodiscard]] bool is_doubted() const { return doubted_since_ != core::never; }
  [[nodiscard]] core::Time doubted_since() const { return doubted_since_; }
  /// How often dates of the past have changed.
  [[nodiscard]] std::uint64_t corrections() const { return corrections_; }

 private:
  template <class>
  friend struct core::Stored;

  struct Period {
    core::Time since{};
    core::Duration offset{};
  };
  struct Gap {
    core::Time before{};
    core::Duration length{};
  };

  std::vector<Period> periods_;  ///< by time; the offset before the first is zero
  std::vector<Gap> gaps_;
  core::Duration confirmed_offset_{};
  core::Time doubted_since_ = core::never;
  std::uint64_t corrections_ = 0;
};

}  // namespace nexa::daemon
