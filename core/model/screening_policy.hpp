#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "core/time.hpp"

namespace nexa::core {

/// When nodes are screened without being suspect. nexad and the simulator both follow it.
///
/// A screening takes the whole node. If it has not got that within a period, or the node becomes
/// suspect, it runs on one core instead.
struct ScreeningPolicy {
  std::uint32_t share_ppm = 1000;  ///< of each node's time
  Duration period = seconds(86'400);
  bool demote = true;  ///< false: a slow or smaller node is only reported

  /// Of one screening.
  [[nodiscard]] constexpr Duration duration() const {
    return std::max(period / 1000 * share_ppm / 1000, Duration{1000});
  }

  /// The wait before a node's first screening, so that a cluster does not screen all at once.
  [[nodiscard]] constexpr Duration first_delay(std::size_t node, std::size_t nodes) const {
    return std::min(period, seconds(3600)) / static_cast<std::int64_t>(nodes) *
           static_cast<std::int64_t>(node);
  }

  /// How often to look for nodes that are due.
  [[nodiscard]] constexpr Duration check_interval() const {
    return std::max(period / 100, Duration{200'000});
  }
};

}  // namespace nexa::core
