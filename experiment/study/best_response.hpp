#pragma once

#include <cstddef>
#include <optional>

#include "experiment/study/study_runs.hpp"
#include "formats/config/study_file.hpp"

namespace nexa::experiment {

/// Searches the adversary's strategies, on the training blocks, for the one that does best against
/// a policy in the adversary's objective number `objective`. Nothing if the runs were interrupted.
std::optional<Attack> best_response(const formats::Study& study,
                                    const formats::StudySetting& policy, std::size_t objective,
                                    StudyRuns& runs);

}  // namespace nexa::experiment
