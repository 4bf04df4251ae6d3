#include "daemon/state/comparisons.hpp"

#include <optional>

#include "daemon/state/printed_difference.hpp"

namespace nexa::daemon {
namespace {

bool agrees_with_earlier(const JobRecord& job, const ResultRevealed& latest,
                         core::ReplicaId other) {
  for (const ResultComparison& one : latest.comparisons) {
    if (one.other == other) return one.equal;
  }
  return job.find(other) != nullptr && job.find(other)->digest == latest.digest;
}

std::optional<ResultComparison> correction_of(const JobRecord& job, const ResultRevealed& latest,
                                              core::ReplicaId replica, ResultComparison one) {
  for (const CorrectedComparison& corrected : latest.corrections) {
    if (corrected.replica == replica && corrected.comparison.other == one.other)
      return corrected.comparison;
  }
  // The event logs of release 0.3 list no corrections.
  if (one.reason != printed_difference || !agrees_with_earlier(job, latest, one.other) ||
      !agrees_with_earlier(job, latest, replica))
    return std::nullopt;
  one.equal = true;
  one.reason.clear();
  return one;
}

}  // namespace

validator::Comparison for_validator(const ResultComparison& comparison) {
  return {.other = comparison.other,
          .equal = comparison.equal,
          .distance = comparison.distance,
          .lean_permille = comparison.lean_permille,
          .is_rounding = comparison.is_rounding,
          .is_unjudged = comparison.is_unjudged};
}

void correct_comparisons(JobRecord& job, const ResultRevealed& latest,
                         coordinator::Coordinator& coordinator, core::Time now) {
  for (ReplicaRecord& replica : job.replicas) {
    for (ResultComparison& one : replica.comparisons) {
      const auto corrected = correction_of(job, latest, replica.replica, one);
      if (!corrected) continue;
      one = *corrected;
      const validator::Comparison told = for_validator(one);
      coordinator.tell(
          validator::ResultReported{job.id, replica.replica, *replica.digest, {&told, 1}}, now);
    }
  }
}

}  // namespace nexa::daemon
