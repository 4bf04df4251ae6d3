#pragma once

#include <cstdint>
#include <string>

#include "cli/common/answer.hpp"
#include "cli/slurm/slurm_request.hpp"
#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "isolation/native/stage.hpp"

// A native job that has missed changes of other jobs runs again on a new snapshot, and so gives the
// result of a job that started after them.

namespace nexa::cli {

/// How often one Slurm job runs at most. `SlurmJob::run` is sent as one hexadecimal digit.
inline constexpr std::uint32_t most_runs = 6;

/// Why the result of a replica must not be delivered; empty if it may. Call it with the lock of
/// `lock_for_delivery`. Errors: those of squeue.
core::Result<std::string> reason_to_rerun(const core::JobDescription& description,
                                          std::uint32_t replica, const SlurmJob& job);

/// Why a job without a result should run again: a replica has found a large input changed. Empty
/// otherwise.
std::string reason_to_retry(const isolation::native::Stage& stage, const Answered& verdict);

}  // namespace nexa::cli
