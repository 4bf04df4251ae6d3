#pragma once

#include <string>

#include "cli/common/answer.hpp"
#include "cli/slurm/slurm_request.hpp"
#include "core/job_description.hpp"
#include "core/result.hpp"

namespace nexa::cli {

/// Prints the logs of a decided native job. Applies the changes of its canonical replica, or
/// without a verdict keeps the files of all replicas in `nexapod-unverified-JOB`. Removes the
/// stages unless it fails. Returns what the user should know, a line each. Errors: `io`, `corrupt`.
core::Result<std::string> deliver_native_job(const core::JobNative& native, const Answered& verdict,
                                             const SlurmJob& job);

}  // namespace nexa::cli
