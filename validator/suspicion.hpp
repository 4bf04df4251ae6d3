#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "validator/standing.hpp"

namespace nexa::validator {

inline constexpr Loss no_loss{.evidence = Evidence::none,
                              .job = {},
                              .replica = {},
                              .submitter = {},
                              .program = {},
                              .time = {}};

/// Compared results of one machine in one job family, since the machine's first loss.
struct Tally {
  core::UserId submitter;
  ProgramId program;
  std::uint32_t compared = 0;
  std::uint32_t lost = 0;
};

/// Check work that was taken from a submitter's budget. It is returned if the suspicion was right.
struct Charge {
  core::UserId submitter;
  std::uint32_t replicas = 0;
};

/// What fault attribution keeps for one machine. Empty under `RuleSet::strikes`.
struct Suspicion : AttributionStanding {
  std::vector<Tally> tallies;
  std::vector<Charge> charges;
  bool control_wanted = false;  ///< the host was asked for a control job that has not ended yet
  std::optional<core::JobId> control_job;
  std::uint32_t control_errors = 0;  ///< control jobs in a row that crashed or timed out
  std::uint32_t control_aborts = 0;  ///< control jobs in a row that could not be run
  std::uint32_t watched_for = 0;  ///< checked results, after its probation, at a raised audit rate
  core::Time next_screening{};    ///< before this, no submitter can cause another one

  /// Whether each result of the machine must be compared with another one.
  [[nodiscard]] bool needs_replication() const { return suspect || probation > 0; }
};

}  // namespace nexa::validator
