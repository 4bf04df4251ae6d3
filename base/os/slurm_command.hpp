#pragma once

#include <string>
#include <vector>

#include "core/result.hpp"

namespace nexa::base {

/// Runs sacct, squeue or another command of Slurm and returns its output, in which times are Unix
/// seconds. It may be preceded by variables as `NAME=value`. The command is killed when `cancel_fd`
/// becomes readable. Errors: as `run_program`.
core::Result<std::string> run_slurm_command(std::vector<std::string> words, int cancel_fd = -1);

}  // namespace nexa::base
