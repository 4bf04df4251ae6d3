#pragma once

#include <string>

#include "cli/common/status_line.hpp"
#include "experiment/study/study_session.hpp"

namespace nexa::cli {

/// For a person.
std::string to_text(const formats::Study& study, const experiment::StudyOutcome& outcome);

/// Shows the progress of a search on `status`, which must outlive the result.
experiment::StudyRuns::Progress progress_on(StatusLine& status);

}  // namespace nexa::cli
