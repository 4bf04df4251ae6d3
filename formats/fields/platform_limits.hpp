#pragma once

#include <cstddef>
#include <cstdint>

namespace nexa::formats {

/// What a platform may have. Far above today's largest machines; the limits make sums of cores and
/// memory safe from overflow, and a slip of the finger harmless.
struct PlatformLimits {
  static constexpr std::int64_t nodes = 1'000'000;
  static constexpr std::size_t groups = 10'000;
  static constexpr std::int64_t cores_per_node = 65'536;
  static constexpr std::int64_t gpus_per_node = 1'024;
  static constexpr std::uint64_t memory_kib_per_node = std::uint64_t{1} << 40;  ///< 1 PiB
  static constexpr std::int64_t speed_permille = 1'000'000;
  static constexpr std::int64_t owners = 1'000'000;         ///< of one group
  static constexpr std::int64_t price_credits = 1'000'000;  ///< per core hour
};

}  // namespace nexa::formats
