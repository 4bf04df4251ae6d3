#pragma once

#include <string>

#include "cli/status_line.hpp"
#include "cli/study_session.hpp"

namespace nexa::cli {

/// For a person.
std::string to_text(const io::Study& study, const StudyOutcome& outcome);

/// Shows the progress of a search on `status`, which must outlive the result.
StudyRuns::Progress progress_on(StatusLine& status);

}  // namespace nexa::cli
