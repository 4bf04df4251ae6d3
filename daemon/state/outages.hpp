#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "core/time.hpp"

namespace nexa::daemon {

/// What the file system of the state directory lacks.
enum class Shortage : std::uint8_t { none, bytes, inodes };
inline constexpr std::array<std::string_view, 3> shortage_names{"none", "bytes", "inodes"};

/// nexad cannot store results, or can again.
struct StorageChanged {
  Shortage shortage = Shortage::none;
};

/// nexad's event loop has not run for so long.
struct Stalled {
  core::Duration length{};
};

/// When a running nexad could take no results. No node or user pays for that time.
struct Outages {
  Shortage shortage = Shortage::none;
  core::Time shortage_since{};
  core::Time last_end{};  ///< of a shortage or a stall; zero: there was none
  /// During a shortage: when the next running replica is about to pass its `delay_bound`.
  core::Time next_late = core::never;
  core::Time upgraded{};  ///< from a release up to 0.4.0; zero: never

  [[nodiscard]] bool is_paused() const { return shortage != Shortage::none; }
  /// The latest time at which nexad could take no result.
  [[nodiscard]] core::Time latest(core::Time now) const { return is_paused() ? now : last_end; }
};

constexpr std::string_view shortage_text(Shortage shortage) {
  return shortage == Shortage::inodes ? "nexad's disk has no inodes left for results"
                                      : "nexad's disk has no space left for results";
}

}  // namespace nexa::daemon
