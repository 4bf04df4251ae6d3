#pragma once

#include <string>

#include "core/time.hpp"

namespace nexa::daemon {

/// The clocks of a machine. A simulation has its own.
class HostClock {
 public:
  struct Wall {
    core::Time date{};
    bool is_synchronized = false;  ///< by NTP, as the kernel reports
  };

  virtual ~HostClock() = default;

  /// Nobody can set it, and it goes on while the machine sleeps.
  [[nodiscard]] virtual core::Duration uptime() const;
  /// Identifies the boot from which `uptime` counts; empty if that is unknown.
  [[nodiscard]] virtual std::string boot() const;
  [[nodiscard]] virtual Wall wall() const;
};

const HostClock& this_host_clock();

}  // namespace nexa::daemon
