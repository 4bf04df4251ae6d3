#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <iterator>
#include <vector>

#include "core/time.hpp"

namespace nexa::daemon {

/// A node's reputation from this time on.
struct ReputationPoint {
  core::Time time{};
  std::uint32_t ppm = 0;
};

inline constexpr std::size_t most_reputation_points = 64;

/// Appends a point if the reputation has changed. A full history drops its smallest step, so that
/// the first point, the last one and every sharp fall remain.
inline void add_reputation(std::vector<ReputationPoint>& history, ReputationPoint point) {
  if (!history.empty() && history.back().ppm == point.ppm) return;
  history.push_back(point);
  if (history.size() <= most_reputation_points) return;
  const auto step_to = [](auto at) { return std::abs(std::int64_t{at->ppm} - std::prev(at)->ppm); };
  auto smallest = history.begin() + 1;
  for (auto at = smallest; at != history.end() - 1; ++at) {
    if (step_to(at) < step_to(smallest)) smallest = at;
  }
  history.erase(smallest);
}

}  // namespace nexa::daemon
