#pragma once

#include <functional>
#include <optional>

#include "daemon/events/disk_space.hpp"
#include "daemon/events/event_clock.hpp"

namespace nexa::daemon {

/// Turns what happens to nexad's machine into events: stalls, jumps of the clock, a full disk.
class HostWatch {
 public:
  /// The event loop looks at least this often.
  static constexpr core::Duration interval = core::seconds(2);
  /// If it is later by so much, it has stalled.
  static constexpr core::Duration longest_pause = core::seconds(5);

  using Record = std::function<void(const ClusterFact&)>;
  using MeasureDisk = std::function<std::optional<DiskSpace>()>;
  struct Stall {
    core::Time end{};
    core::Duration length{};
  };

  /// The references must outlive this. Without `measure_disk`, nexad never pauses.
  HostWatch(const Cluster& cluster, EventClock& clock, MeasureDisk measure_disk, Record record);

  /// Must precede each event, since any event lets the deadlines of a stall expire.
  void note_activity();
  /// Looks at the clock and the disk, unless it has just done so.
  void look();
  void look_at_disk();
  [[nodiscard]] core::Time next_look() const { return last_look_ + interval; }

  [[nodiscard]] const std::optional<DiskSpace>& disk() const { return disk_; }
  [[nodiscard]] const std::optional<Stall>& last_stall() const { return last_stall_; }
  /// Recovery may take long without being a stall, so that is noticed only after this.
  void begin_serving() { last_activity_ = clock_.now(); }

 private:
  void look_at_clock();

  const Cluster& cluster_;
  EventClock& clock_;
  MeasureDisk measure_disk_;
  Record record_;
  std::optional<core::Time> last_activity_;
  core::Time last_look_{};
  std::optional<DiskSpace> disk_;
  std::optional<Stall> last_stall_;
};

/// `the clock is 365d ahead of the last confirmed date`, for a calendar that is in doubt.
std::string clock_jump_text(const Calendar& calendar);

}  // namespace nexa::daemon
