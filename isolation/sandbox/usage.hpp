#pragma once

#include <cstdint>

namespace nexa::isolation {

/// What a replica has used.
struct Usage {
  std::uint64_t wall_us = 0;
  std::uint64_t core_us = 0;  ///< processor time of all cores
  std::uint64_t gpu_us = 0;
  std::uint64_t memory_peak_kib = 0;
  friend bool operator==(const Usage&, const Usage&) = default;
};

}  // namespace nexa::isolation
