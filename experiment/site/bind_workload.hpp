#pragma once

#include "core/result.hpp"
#include "experiment/run/sim_inputs.hpp"
#include "formats/records/logged_jobs.hpp"

namespace nexa::experiment {

/// Relates the jobs to the platform: those of `log`, or if that is null, those that are in
/// `inputs.workload`. Applies the tier rules, and gives the policies their site if they need one.
/// Errors: those of the site's files; `unsupported` for a site's files that nothing would use.
core::Result<void> bind_workload(const formats::LoggedJobs* log, const WorkloadReader& read,
                                 SimInputs& inputs);

}  // namespace nexa::experiment
