#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job_description.hpp"
#include "core/result.hpp"

namespace nexa::cli {

/// A job that a user has given to Slurm (`sbatch --nexa-…`), or a step (`srun`), as it sees itself.
struct SlurmJob {
  std::map<std::string, std::string> variables;  ///< its environment
  std::optional<std::uint32_t> step;             ///< none: it is the script of the job
  std::string script;  ///< is sent to the nodes; empty: the first argument is a program of theirs
  std::vector<std::string> arguments;
  std::string program;  ///< of a step whose `script` is not empty: where native replicas find it
  // As squeue writes them; the environment does not say them.
  std::string time_limit;
  std::string asked_memory;  ///< `0`: all that its node has
  std::string licenses;      ///< empty: none
  std::string exclude;       ///< likewise, as are the next two
  std::string nodelist;
  std::string constraint;
  std::uint32_t run = 1;  ///< see `slurm_rerun.hpp`
  bool is_native = false;
  core::JobNative directories;  ///< of a native job

  /// Takes these from what squeue prints in `squeue_format`.
  void take_from_squeue(std::string_view line);
  /// Keeps its wishes and what sbatch was told about nodes, and lets it ask for one core, little
  /// memory and one minute.
  void make_smallest();
  /// A job that names no memory has all of the node that it happens to be on, which others may
  /// lack. Halves that; false for any other job, and below the default of job files.
  bool halve_unasked_memory();
  /// Empty where it is not set.
  [[nodiscard]] std::string variable(const std::string& name) const;
  /// What Slurm was told by `--nexa-…`, e.g. `OUTPUT`.
  [[nodiscard]] std::string wish(const std::string& name) const;
  /// The same for an option that takes a list with commas.
  [[nodiscard]] std::vector<std::string> wishes(const std::string& name) const;
  /// Whether it is a task of an array whose tasks have one output file.
  [[nodiscard]] bool shares_log() const;
  /// What Slurm's commands call this job alone: `12`, and for a task of an array `12_3`.
  [[nodiscard]] std::string name() const;
};

/// Constraints come last, since only they may hold the character between the fields.
inline constexpr const char* squeue_format = "%l|%m|%W|%x|%n|%f";

/// Where a job leaves what it prints if no outputs were named.
inline constexpr const char* printed_output = "stdout.txt";

/// Errors: `unsatisfiable` for an option that replicas cannot honour.
core::Result<void> check_options(const SlurmJob& job);

/// Where the script finds an input of `--nexa-input`, below `files`.
std::string name_of_input(const std::string& path);

/// The job file that asks for the same. Errors: those of `check_options`; `unsupported` for text
/// that is not UTF-8; `unreachable` if slurmctld has not said what a native job requests.
core::Result<std::string> job_file_of(const SlurmJob& job);

}  // namespace nexa::cli
