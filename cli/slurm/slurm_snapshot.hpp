#pragma once

#include <array>
#include <string>
#include <vector>

#include "cli/slurm/slurm_request.hpp"
#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "isolation/native/stage.hpp"

namespace nexa::cli {

/// Takes the snapshots from which the native replicas of a job start: of the current directory and
/// of those in `--nexa-writable`. Nothing is left after an error. Errors: `not_found` for an input;
/// those of `isolation::native::take_snapshot`.
core::Result<core::JobNative> take_snapshots(const SlurmJob& job);

/// The working directory's stage comes first.
std::vector<isolation::native::Stage> stages_of(const core::JobNative& native);

/// The output and error files of this process; empty where there is none for a live log.
std::array<std::string, 2> own_log_files(const SlurmJob& job);

void remove_stages(const core::JobNative& native);

}  // namespace nexa::cli
