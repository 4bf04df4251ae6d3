#pragma once

#include <string>

#include "daemon/api/array_calls.hpp"
#include "daemon/api/software_versions.hpp"

// Which of the jobs of a submission earlier ones make needless.

namespace nexa::daemon {

/// Leaves out the jobs that an earlier job or array of the caller has done with the same result, or
/// is doing with the same description. The array then has exactly the tasks that are asked for.
void reuse_earlier(const Call& call, const SoftwareVersions& software, core::JobId earlier,
                   AskedJobs& asked);

/// For `--rerun`: keeps every task of the array that has a result, and warns of what has changed.
core::Result<void> keep_accepted_tasks(const Call& call, const SoftwareVersions& software,
                                       core::JobId array, AskedJobs& asked);

}  // namespace nexa::daemon
