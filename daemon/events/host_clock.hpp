#pragma once

#include "core/time.hpp"

namespace nexa::daemon {

/// The time that a host tells its cluster: microseconds since the Unix epoch that never go back.
///
/// It reads the wall clock once, when it is made, and counts on by a clock that nobody can set, so
/// that a jump of the wall clock neither ends a time limit nor stops time. A wall clock that lies
/// behind what was recorded before is not believed: time goes on from what was recorded.
class HostClock {
 public:
  /// `earliest` is the latest time that was recorded, by an earlier process.
  explicit HostClock(core::Time earliest);

  [[nodiscard]] core::Time now() const;
  /// How far the wall clock lay behind what was recorded when this clock was made; zero: it did
  /// not.
  [[nodiscard]] core::Duration was_behind() const { return was_behind_; }

 private:
  core::Time origin_;
  core::Duration steady_origin_;
  core::Duration was_behind_{};
};

}  // namespace nexa::daemon
