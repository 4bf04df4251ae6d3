#include "daemon/events/host_watch.hpp"

#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

#include "base/text/values.hpp"

namespace nexa::daemon {

std::string clock_jump_text(const Calendar& calendar) {
  const core::Duration jump = calendar.offset() - calendar.confirmed_offset();
  return fmt::format("the clock is {} {} the last confirmed date",
                     base::to_text(core::Duration{
                         std::chrono::round<std::chrono::minutes>(std::chrono::abs(jump))}),
                     jump > core::Duration{} ? "ahead of" : "behind");
}

HostWatch::HostWatch(const Cluster& cluster, EventClock& clock, MeasureDisk measure_disk,
                     Record record)
    : cluster_(cluster),
      clock_(clock),
      measure_disk_(std::move(measure_disk)),
      record_(std::move(record)) {}

void HostWatch::note_activity() {
  if (!last_activity_) return;
  const core::Time now = clock_.now();
  const core::Duration pause = now - std::exchange(*last_activity_, now);
  if (pause <= interval + longest_pause) return;
  spdlog::warn("nexad did not run for up to {} s; no node is blamed for that time",
               pause / core::seconds(1));
  last_stall_ = {now, pause};
  record_(Stalled{pause});
}

void HostWatch::look() {
  note_activity();
  const core::Time now = clock_.now();
  if (now - last_look_ < interval / 8) return;
  last_look_ = now;
  look_at_clock();
  look_at_disk();
}

void HostWatch::look_at_clock() {
  // A jump, and its confirmation.
  for (int step = 0; step < 2; ++step) {
    const std::optional<ClockSet> fact = clock_.follow();
    if (!fact) return;
    const bool was_doubted = cluster_.calendar().is_doubted();
    record_(*fact);
    if (fact->source == ClockSource::none) {
      spdlog::warn("{}; retention and billing wait until it is corrected or confirmed",
                   clock_jump_text(cluster_.calendar()));
    } else if (was_doubted) {
      spdlog::info(fact->source == ClockSource::agreement ? "the clock is right again"
                                                          : "the clock is synchronized");
    }
  }
}

void HostWatch::look_at_disk() {
  if (!measure_disk_) return;
  disk_ = measure_disk_();
  const Shortage known = cluster_.outages().shortage;
  const Shortage shortage = disk_ ? disk_->shortage(known) : known;
  if (shortage == known) return;
  record_(StorageChanged{shortage});
  if (shortage == Shortage::none) return spdlog::info("the disk has room again; jobs continue");
  spdlog::warn("{}; no replica starts, and deadlines wait", shortage_text(shortage));
}

}  // namespace nexa::daemon
