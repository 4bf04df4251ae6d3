#include "daemon/events/host_clock.hpp"

#include <algorithm>
#include <ctime>

namespace nexa::daemon {
namespace {

core::Duration read(clockid_t clock) {
  timespec now{};
  ::clock_gettime(clock, &now);
  return core::seconds(now.tv_sec) + core::Duration{now.tv_nsec / 1000};
}

}  // namespace

// CLOCK_BOOTTIME goes on while the machine sleeps, as limits and deadlines do.
HostClock::HostClock(core::Time earliest)
    : origin_(core::Time{} + read(CLOCK_REALTIME)), steady_origin_(read(CLOCK_BOOTTIME)) {
  was_behind_ = std::max(earliest - origin_, core::Duration{});
  origin_ = std::max(origin_, earliest);
}

core::Time HostClock::now() const {
  return origin_ + (read(CLOCK_BOOTTIME) - steady_origin_);
}

}  // namespace nexa::daemon
