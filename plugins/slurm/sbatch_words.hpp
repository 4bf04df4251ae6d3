// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

// SPANK does not show a plugin the options of sbatch, so they are read again from where sbatch has
// read them. sbatch has accepted them by then.

namespace nexa::slurm {

struct SbatchSources {
  std::vector<std::string> arguments;  ///< without the name of the program
  /// A variable of the environment; null if it is not set.
  std::function<const char*(const char*)> variable;
  /// The text of a script; nothing if it cannot be read a second time.
  std::function<std::optional<std::string>(const std::string&)> read_script;
};

/// The options that decide whether and where replicas can run, by their long names in upper case:
/// `NODES`, `PARTITION` … `HETJOB` is there for a heterogeneous job, and `COMPLETE` unless the
/// script came from standard input or a pipe.
std::map<std::string, std::string> sbatch_options(const SbatchSources& sources);

/// The sources of this process.
SbatchSources own_sbatch_sources();

}  // namespace nexa::slurm
