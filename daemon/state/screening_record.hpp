#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/credits.hpp"
#include "core/digest.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"

// What a cluster records about control jobs and pardons.

namespace nexa::daemon {

/// What makes a job a control job.
struct ControlRecord {
  core::NodeId node;
  core::Digest answer;  ///< of the correct result
};

struct PardonRecord {
  core::Time time{};
  std::string by;
  std::string reason;
  core::Credits refund{};
};

/// The control jobs of one node, by outcome, and its last pardon.
struct NodeScreening {
  std::uint64_t passed = 0;
  std::uint64_t failed = 0;
  std::uint64_t inconclusive = 0;
  std::string last_problem;  ///< of the last one that it did not pass
  std::optional<PardonRecord> pardon;
};

struct ControlState {
  std::vector<core::NodeId> wanted;  ///< nodes for which the host has yet to submit a control job
  /// Answers to the operator's job files that some node has reproduced. Until then the file or its
  /// digest may be wrong, so failing it counts against no node.
  std::set<core::Digest> confirmed;
};

}  // namespace nexa::daemon
