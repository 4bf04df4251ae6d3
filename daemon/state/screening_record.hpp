#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/credits.hpp"
#include "core/ids.hpp"
#include "core/model/node_reading.hpp"
#include "core/time.hpp"

// What a cluster records about control jobs and pardons.

namespace nexa::daemon {

/// What makes a job a control job.
struct ControlRecord {
  core::NodeId node;
  core::Digest answer;  ///< of the correct result
  std::optional<core::NodeReading> reading{};
  std::optional<core::TestPlan> tests{};
  core::JobId repeats{};  ///< see `ControlAsked`
};

struct PardonRecord {
  core::Time time{};
  std::string by;
  std::string reason;
  core::Credits refund{};
};

/// How far a confirmed fault has taken a node out of Slurm's service.
enum class FenceStage : std::uint8_t {
  none,
  noted,     ///< not drained: draining is off, or the circuit breaker is open
  to_drain,  ///< until Slurm reports it drained
  drained,
  testing,  ///< must pass a sweep
  passed,   ///< until Slurm reports it resumed
};

inline constexpr std::array<std::string_view, 6> fence_stage_names{"none",    "noted",   "to_drain",
                                                                   "drained", "testing", "passed"};

struct NodeFence {
  FenceStage stage = FenceStage::none;
  core::Time since{};      ///< of the stage
  core::JobId evidence{};  ///< of the last fault; stays when the node has returned
  std::string reason{};

  /// Whether nexad keeps the node out of service.
  [[nodiscard]] bool is_closed() const {
    return stage > FenceStage::noted && stage != FenceStage::passed;
  }
};

/// Why a retest cannot clear a node, whatever its tests say.
struct RetestObstacle {
  std::string text{};    ///< empty: it can
  core::JobId repeat{};  ///< that could not run, if that is why
};

/// The control jobs of one node, by outcome, and its last pardon.
struct NodeScreening {
  std::uint64_t passed = 0;
  std::uint64_t failed = 0;
  std::uint64_t inconclusive = 0;
  std::string last_problem;  ///< of the last one that it did not pass
  std::optional<PardonRecord> pardon;
  core::Time last_screening{};  ///< when the last sweep of the whole node was submitted
  core::Time last_clean{};      ///< when the last one that it passed began
  NodeFence fence{};
  /// The answers of the site's control jobs that it has failed, and not passed since.
  std::set<core::Digest> failed_tests{};
  std::string last_summary{};  ///< of the tests of the last one that it passed
  /// Jobs and checks that were wrong on it when it was drained, and that it has yet to repeat.
  std::vector<core::JobId> owed_repeats{};
  core::Time retest_ended{};  ///< when a retest last ended without clearing it
  /// That retest could not run a test, or this owed repeat. The next pardon waives just that.
  bool is_retest_blocked = false;
  core::JobId blocked_repeat{};
  core::Time last_fault{};     ///< when it was last found faulty
  core::Time doubted_since{};  ///< the results of its jobs were in doubt from then until that fault
};

}  // namespace nexa::daemon
