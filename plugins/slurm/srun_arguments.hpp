// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace nexa::slurm {

/// The index of the argument by which srun's `--jobid` names this job: `--jobid=JOB`, or `JOB`. The
/// search ends at anything that may be the program, whose own arguments must not be mistaken.
std::optional<std::size_t> find_job_option(std::span<const char* const> arguments,
                                           std::string_view job);

/// The arguments of srun that name a step's files with one of the `fields`, such as `j` for `%j`,
/// by their index and with these fields filled in.
std::map<std::size_t, std::string> fill_file_patterns(std::span<const char* const> arguments,
                                                      const std::map<char, std::string>& fields);

/// Edits the arguments of an srun in a replica, before srun reads them. `--jobid=$SLURM_JOB_ID`, as
/// Open MPI 5 passes it, names a job that is not running. The files of a step must have the names
/// that the plain job would give them.
void adapt_to_replica(std::span<char*> arguments, const std::string& replica_job);

}  // namespace nexa::slurm
