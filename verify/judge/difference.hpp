#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "verify/judge/excuse.hpp"

namespace nexa::verify::judge {

/// A value in which a run's text differs from the reference's, and that nothing excuses. The views
/// point into the two texts.
struct ValueDifference {
  std::size_t line = 0;  ///< of the reference
  std::size_t own_line = 0;
  std::size_t field = 0;  ///< in the reference's line
  std::string_view first{};
  std::string_view own{};
  bool is_number = false;  ///< in both
  Remainder weight{};
};

/// The lines of one shape that only one of the two texts has.
struct LineDifference {
  std::uint64_t digest = 0;  ///< equal for two runs that differ alike
  std::uint64_t count = 0;
  std::int64_t surplus = 0;  ///< of the run's lines over the reference's
  std::size_t own_line = 0;  ///< the first
  std::string_view first{};  ///< one that the run lacks; empty: none
  std::string_view own{};
  Remainder weight{};
};

/// These stand for a shape where the order of lines differs, or a row contradicts another run's.
inline constexpr std::uint64_t reordered_lines = 1;
inline constexpr std::uint64_t contradicted_rows = 2;

}  // namespace nexa::verify::judge
