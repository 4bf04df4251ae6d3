#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/ids.hpp"

namespace nexa::daemon {

/// How a result compares with one that was revealed before.
struct ResultComparison {
  core::ReplicaId other;
  bool equal = false;
  std::uint64_t distance = 0;
  std::int32_t lean_permille = 0;
  std::string reason;           ///< why not, for a person
  bool is_rounding = false;     ///< they are not equal, but differ only by rounding
  bool is_unjudged = false;     ///< see `validator::Comparison`
  bool is_partial = false;      ///< a file has excuses, or a value is unverified
  bool has_unverified = false;  ///< the latter
  friend bool operator==(const ResultComparison&, const ResultComparison&) = default;
};

/// What a result of a native job needs next, if it differs from another. Each is a `Mode` of the
/// judge, whose numbers are not stored.
enum class NextExperiment : std::uint8_t { none, shift, distort, distort_again };
inline constexpr std::array<std::string_view, 4> next_experiment_names{"none", "shift", "distort",
                                                                       "distort_again"};

/// An earlier comparison that a later result has changed.
struct CorrectedComparison {
  core::ReplicaId replica;
  ResultComparison comparison;
  friend bool operator==(const CorrectedComparison&, const CorrectedComparison&) = default;
};

}  // namespace nexa::daemon
