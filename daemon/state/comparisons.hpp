#pragma once

#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

validator::Comparison for_validator(const ResultComparison& comparison);

/// Applies what the latest result of an open job says about comparisons between earlier ones.
void correct_comparisons(JobRecord& job, const ResultRevealed& latest,
                         coordinator::Coordinator& coordinator, core::Time now);

}  // namespace nexa::daemon
