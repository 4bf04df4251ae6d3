#pragma once

#include <span>
#include <string>

#include "core/result.hpp"
#include "experiment/study/study_schedule.hpp"
#include "experiment/study/study_session.hpp"
#include "formats/config/study_file.hpp"

namespace nexa::experiment {

/// Writes a page with all that a study has found, which needs nothing else to be read. `file` is
/// the study's, as the reader would name it. Errors: those of `base::write_file`.
core::Result<void> write_study_page(const formats::Study& study, const StudyOutcome& outcome,
                                    std::span<const StudySchedule> schedules,
                                    const std::string& file, const std::string& path);

}  // namespace nexa::experiment
