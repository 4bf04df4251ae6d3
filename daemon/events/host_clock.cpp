#include "daemon/events/host_clock.hpp"

#include <sys/timex.h>

#include <cstdlib>
#include <ctime>

#include "base/os/boot_id.hpp"

namespace nexa::daemon {
namespace {

core::Duration read_clock(clockid_t clock) {
  timespec now{};
  ::clock_gettime(clock, &now);
  return core::seconds(now.tv_sec) + core::Duration{now.tv_nsec / 1000};
}

}  // namespace

core::Duration HostClock::uptime() const {
  return read_clock(CLOCK_BOOTTIME);
}

std::string HostClock::boot() const {
  return base::boot_id();
}

HostClock::Wall HostClock::wall() const {
  // The kernel sets its error bound to this at boot and whenever the clock is set, and only a time
  // service lowers it. `timedatectl` uses the same test.
  constexpr long unknown_error_us = 16'000'000;
  timex kernel{};
  const bool is_known = ::adjtimex(&kernel) >= 0 && kernel.maxerror < unknown_error_us;
  const core::Duration date = read_clock(CLOCK_REALTIME);
  // The bound is for the time that came with it.
  const bool is_same = std::abs(date / core::seconds(1) - kernel.time.tv_sec) <= 2;
  return {core::Time{date}, is_known && is_same};
}

const HostClock& this_host_clock() {
  static const HostClock clock;
  return clock;
}

}  // namespace nexa::daemon
