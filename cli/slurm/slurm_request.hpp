#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace nexa::cli {

/// A job that a user has given to Slurm (`sbatch --nexa-…`), or a step (`srun`), as it sees itself.
struct SlurmJob {
  std::map<std::string, std::string> variables;  ///< its environment
  std::optional<std::uint32_t> step;             ///< none: it is the script of the job
  std::string script;  ///< is sent to the nodes; empty: the first argument is a program of theirs
  std::vector<std::string> arguments;
  // As squeue writes them; the environment does not say them.
  std::string time_limit;
  std::string asked_memory;  ///< `0`: all that its node has
  std::string licenses;      ///< empty: none
  std::string constraint;    ///< likewise

  /// Takes these from what squeue prints in `squeue_format`.
  void take_from_squeue(std::string_view line);
  /// Keeps its wishes alone, and lets it ask for one core, little memory and one minute.
  void make_smallest();
  /// A job that names no memory has all of the node that it happens to be on, which others may
  /// lack. Halves that; false for any other job, and below the default of job files.
  bool halve_unasked_memory();
  /// Empty where it is not set.
  [[nodiscard]] std::string variable(const std::string& name) const;
  /// What Slurm was told by `--nexa-…`, e.g. `OUTPUT`.
  [[nodiscard]] std::string wish(const std::string& name) const;
  /// What Slurm's commands call this job alone: `12`, and for a task of an array `12_3`.
  [[nodiscard]] std::string name() const;
};

/// Constraints come last, since only they may hold the character between the fields.
inline constexpr const char* squeue_format = "%l|%m|%W|%f";

/// Where a job leaves what it prints if no outputs were named.
inline constexpr const char* printed_output = "stdout.txt";

/// The job file that asks for the same: the script, in a folder with the inputs, on as many cores
/// and as much memory. Errors: `unsupported` for a job on several nodes, with a constraint or in a
/// container, and for a step of several tasks.
core::Result<std::string> job_file_of(const SlurmJob& job);

}  // namespace nexa::cli
