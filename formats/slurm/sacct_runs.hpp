#pragma once

#include "formats/records/logged_jobs.hpp"

namespace nexa::formats {

/// Relates the rows of one job ID to each other. Of the rows of one run, which joined exports
/// repeat, the most recent is kept. The runs of a requeued job are chained by `previous_run`.
void relate_runs(LoggedJobs& log);

/// Gives the jobs that never started a run time, and those that were still pending an end.
void complete_unstarted(LoggedJobs& log);

/// Adds the throttles of arrays whose `Eligible` times show one, and notes those that were raised.
void infer_throttles(LoggedJobs& log);

}  // namespace nexa::formats
