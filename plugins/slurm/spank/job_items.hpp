// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "core/result.hpp"
#include "isolation/native/view.hpp"

#pragma GCC visibility push(default)
extern "C" {
#include <slurm/slurm.h>
#include <slurm/slurm_errno.h>
#include <slurm/spank.h>
}
#pragma GCC visibility pop

// What Slurm tells the SPANK plugin about the job of a slurmstepd.

namespace nexa::slurm {

bool has_variable(spank_t spank, const std::string& name);
/// Empty if the job has no such variable.
std::string job_variable(spank_t spank, const char* name);
bool is_step(spank_t spank, std::uint32_t wanted);
/// Throws if Slurm does not say.
isolation::native::JobUser user_of_job(spank_t spank);

/// The signal of `sbatch --signal` in the batch step of a submitting job; otherwise 0.
int warning_signal_of(spank_t spank);

/// The site's TaskProlog; empty if it has none.
std::string task_prolog();

/// Calls `visit` with slurmctld's record of a job. Errors: `unreachable`.
core::Result<void> with_record(std::uint32_t job,
                               const std::function<void(const slurm_job_info_t&)>& visit);

}  // namespace nexa::slurm
