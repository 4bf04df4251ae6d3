#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "experiment/study/study_session.hpp"
#include "formats/config/study_file.hpp"

namespace nexa::experiment {

/// Simulates the default on the first block of each instance that has a site or a job log. Errors:
/// those of a scenario; `invalid_argument` if the study tunes a setting that has no effect.
core::Result<std::vector<InstanceCheck>> check_instances(const formats::Study& study);

/// What to consider before applying a point, which counts from 0: whether its gain is within the
/// noise, and for a site, who loses and whether the default matches the record. Labels are `note`
/// and `warning`.
core::Result<std::vector<formats::ReportFact>> advice_on(const formats::Study& study,
                                                         const StudyOutcome& outcome,
                                                         std::size_t point);

}  // namespace nexa::experiment
