#pragma once

#include <string>

#include "cli/common/answer.hpp"
#include "cli/slurm/slurm_request.hpp"
#include "core/model/job_description.hpp"
#include "core/result.hpp"

namespace nexa::cli {

struct DeliveryReport {
  std::string notes{};      ///< for the user, a line each
  bool is_complete = true;  ///< false if a change could not be applied under its own name
  /// Why the job has to run again. If this is not empty, nothing was printed or changed.
  std::string outdated{};
};

/// Prints the logs of a decided native job, and applies the changes of its canonical replica.
/// Without one it keeps the files of all replicas in `nexapod-unverified-JOB`, and delivers what
/// replicas that failed alike agree on. Removes the stages unless it fails. Errors: `io`,
/// `corrupt`.
core::Result<DeliveryReport> deliver_native_job(const core::JobDescription& description,
                                                const Answered& verdict, const SlurmJob& job);

}  // namespace nexa::cli
