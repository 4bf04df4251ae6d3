#pragma once

#include <string>

#include "daemon/events/host_clock.hpp"

namespace nexa::daemon {

/// A machine's clocks in virtual time. The wall clock is wrong by `error`.
struct SimulatedClock final : HostClock {
  [[nodiscard]] core::Duration uptime() const override { return now - booted; }
  [[nodiscard]] std::string boot() const override {
    return std::to_string(booted.time_since_epoch().count());
  }
  [[nodiscard]] Wall wall() const override {
    return {now + error, has_ntp && error == core::Duration{}};
  }
  void reboot() { booted = now; }

  core::Time now = core::at_seconds(1'700'000'000);  ///< the true time
  core::Time booted = now - core::seconds(60);
  core::Duration error{};
  bool has_ntp = false;
};

}  // namespace nexa::daemon
