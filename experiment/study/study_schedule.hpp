#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "experiment/study/study_session.hpp"
#include "formats/config/study_file.hpp"
#include "formats/results/report.hpp"

namespace nexa::experiment {

/// One run of a study, job by job.
struct StudySchedule {
  std::string name;  ///< `#17 on KTH-SP2 1/6`
  formats::ReportData run;
};

/// Simulates `formats::Study::shown_block` with the default and with these points, which count from
/// 1; with the best one if there are none. Errors: `not_found` for a point that the study has not
/// looked at, otherwise those of a scenario.
core::Result<std::vector<StudySchedule>> schedules_of(const formats::Study& study,
                                                      const StudyOutcome& outcome,
                                                      std::span<const std::size_t> points);

}  // namespace nexa::experiment
