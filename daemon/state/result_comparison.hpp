#pragma once

#include <cstdint>
#include <string>

#include "core/ids.hpp"

namespace nexa::daemon {

/// How a result compares with one that was revealed before.
struct ResultComparison {
  core::ReplicaId other;
  bool equal = false;
  std::uint64_t distance = 0;
  std::int32_t lean_permille = 0;
  std::string reason;        ///< why not, for a person
  bool is_rounding = false;  ///< they are not equal, but differ only by rounding
  bool is_unjudged = false;  ///< see `validator::Comparison`
  bool is_partial = false;   ///< a tie-break has left parts of the result uncompared
  friend bool operator==(const ResultComparison&, const ResultComparison&) = default;
};

/// An earlier comparison that a later result has shown to be too strict.
struct CorrectedComparison {
  core::ReplicaId replica;
  ResultComparison comparison;
  friend bool operator==(const CorrectedComparison&, const CorrectedComparison&) = default;
};

}  // namespace nexa::daemon
