#pragma once

#include <cstddef>
#include <cstdint>

namespace nexa::validator {

/// Why a replica is asked for.
enum class Purpose : std::uint8_t {
  work,           ///< the first copies of a job
  quorum,         ///< another copy, because votes are missing
  audit,          ///< the lottery drew a result of an established node
  spot_check,     ///< the lottery drew a result for a trusted node
  arbitration,    ///< results disagree, a trusted node decides
  arbiter_check,  ///< a second trusted node looks at the first
  revalidation,   ///< a node was convicted, its earlier results are computed anew
  cross_class,    ///< does another host class get the same?
  rerun,          ///< the same node again: does it agree with itself?
  control,        ///< a job with a known answer tests the node
  tie_break,      ///< the first experiment, which shows which differences between results count
  experiment,     ///< a further one, or the first if no unused node is left; it has no vote
};

inline constexpr std::size_t most_experiments = 4;  ///< for one job or check

/// The result of such a replica is never canonical, and its node is never outvoted.
constexpr bool is_experiment(Purpose purpose) {
  return purpose == Purpose::tie_break || purpose == Purpose::experiment;
}

}  // namespace nexa::validator
