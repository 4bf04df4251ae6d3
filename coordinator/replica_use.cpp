#include "coordinator/replica_use.hpp"

#include <algorithm>
#include <limits>

namespace nexa::coordinator {

using ledger::ReplicaOutcome;
using validator::ReplicaState;

namespace {

__extension__ using Wide = __int128;

std::int64_t saturated(Wide value) {
  return static_cast<std::int64_t>(std::min<Wide>(value, std::numeric_limits<std::int64_t>::max()));
}

/// Microseconds are millionths of a second.
std::int64_t gib_seconds(core::Duration time, std::uint64_t kib) {
  return saturated(Wide{time.count()} * kib / (1 << 20));
}

ReplicaOutcome outcome_of_failure(ReplicaEnding ending, const JobDecision& decision) {
  switch (ending) {
    case ReplicaEnding::node_lost:
      return ReplicaOutcome::node_error;
    case ReplicaEnding::no_reply:
      return ReplicaOutcome::no_reply;
    case ReplicaEnding::error:
      return decision.why == validator::FailedBecause::poison ? ReplicaOutcome::user_error
                                                              : ReplicaOutcome::node_error;
    default:
      break;
  }
  return decision.outcome == validator::Outcome::cancelled ? ReplicaOutcome::cancelled
                                                           : ReplicaOutcome::not_needed;
}

}  // namespace

core::Duration time_of_cores(core::Duration elapsed, std::uint64_t cores) {
  return core::Duration{saturated(Wide{elapsed.count()} * cores)};
}

ledger::Usage usage_of(const core::Request& request, std::uint64_t cores, core::Duration elapsed) {
  return {.elapsed = elapsed,
          .core_time = time_of_cores(elapsed, cores),
          .gpu_time = time_of_cores(elapsed, std::uint64_t{request.slots} * request.per_slot.gpus),
          .gib_seconds = gib_seconds(elapsed, request.slots * request.per_slot.memory_kib)};
}

std::int64_t work_of(const core::Request& request, core::Duration elapsed,
                     std::uint32_t speed_permille) {
  return saturated(Wide{time_of_cores(elapsed, request.cores()).count()} * speed_permille / 1000);
}

ReplicaOutcome outcome_of(ReplicaState state, ReplicaEnding ending, const JobDecision& decision) {
  switch (state) {
    case ReplicaState::valid:
      return ReplicaOutcome::valid;
    case ReplicaState::invalid:
      return ReplicaOutcome::invalid;
    case ReplicaState::too_late:
      return ReplicaOutcome::late;
    case ReplicaState::no_reply:
      return ReplicaOutcome::no_reply;
    default:
      break;
  }
  if (ending != ReplicaEnding::result) return outcome_of_failure(ending, decision);
  // The nodes did their work, and the submitter can fetch it.
  if (decision.why == validator::FailedBecause::nondeterministic) return ReplicaOutcome::user_error;
  // A result that a requester did not want to wait for is work that was done for it.
  return decision.outcome == validator::Outcome::cancelled ? ReplicaOutcome::cancelled
                                                           : ReplicaOutcome::inconclusive;
}

}  // namespace nexa::coordinator
