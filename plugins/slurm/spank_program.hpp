// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/result.hpp"

namespace nexa::slurm {

/// What the line of `spank_nexapod.so` in plugstack.conf says.
struct SpankSettings {
  std::string program = "/usr/bin/nexad";         ///< `program=`: runs replicas
  std::string config = "/etc/nexapod/node.yaml";  ///< `config=`: what it reads
  bool has_options = false;                       ///< `options=on`: sbatch takes `--nexa-…`
};

/// Errors: `invalid_argument` for a word that is none of these.
core::Result<SpankSettings> parse_spank_settings(std::span<const char* const> words);

/// Where a file is, without links, if nobody but root can change what is found there. Errors:
/// `not_found`; `refused`, if it or a folder above it belongs to or can be written by another.
core::Result<std::string> place_of_root(const std::string& path);

/// Exit status of a job whose program could not be run.
inline constexpr int not_run_status = 125;

/// Turns this process into `command`, as root and as if nobody had used the process before: its
/// signals, umask, folder and descriptors are fresh. Of the step's environment it has what Slurm
/// says of GPUs, and all of it behind `step_prefix`; besides it has `variables`. What it prints
/// goes to `output`, and so does the reason if it cannot be run; then it ends with
/// `not_run_status`.
[[noreturn]] void become_program(std::vector<std::string> command, int output,
                                 const char* const* step_environment,
                                 std::vector<std::string> variables = {});

/// The variables among these, of the form `NAME=value`, that `core::gpu_variables` names.
std::vector<std::string> gpu_variables_of(const char* const* environment);

/// Turns this process into `command`, with this environment and all else as it is. If it cannot be
/// run, standard error hears why, and the process ends with `not_run_status`. The command starts
/// with the default action for all signals but `ignored_signal`.
[[noreturn]] void replace_task(std::vector<std::string> command, char* const* environment,
                               int ignored_signal = 0);

/// What a command has ended with.
struct Ended {
  int exit_status = not_run_status;  ///< this also if it could not be run, or was killed
  std::vector<std::string> lines;    ///< the last ones that it has printed
};

/// Runs a command, with these variables `NAME=value` before those of this process, and kills it
/// after so many seconds. This process must have one thread.
Ended run_briefly(std::vector<std::string> command, std::vector<std::string> variables,
                  unsigned seconds);

/// The last lines of a file, at most 4 KiB, with '?' for control characters but tabs.
std::vector<std::string> last_lines(int file);

}  // namespace nexa::slurm
