#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/time.hpp"

namespace nexa::base {

/// Counts durations for `/metrics`.
struct Histogram {
  explicit Histogram(std::vector<double> upper_bounds_s)
      : bounds(std::move(upper_bounds_s)), counts(bounds.size() + 1) {}

  void add(core::Duration duration) {
    const double seconds = static_cast<double>(duration.count()) / 1e6;
    const auto bucket = std::lower_bound(bounds.begin(), bounds.end(), seconds) - bounds.begin();
    ++counts[static_cast<std::size_t>(bucket)];
    sum += seconds;
  }

  std::vector<double> bounds;
  std::vector<std::uint64_t> counts;  ///< of each bucket alone; the last has no bound
  double sum = 0;
};

}  // namespace nexa::base
