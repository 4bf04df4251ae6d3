#pragma once

#include <cstddef>
#include <map>
#include <string>

// What the text of a batch script says about its needs. Comments do not count, and the programs
// that it calls are not read.

namespace nexa::isolation::native {

/// Slurm's default for `max_script_size`.
inline constexpr std::size_t largest_script_bytes = std::size_t{4} << 20;

/// Whether it names this output file of its job, also through variables, a pattern or `StdOut`.
bool names_log(const std::string& script, const std::string& log,
               const std::map<std::string, std::string>& variables);

/// Whether it may ask Slurm about its own job.
bool asks_about_jobs(const std::string& script);

}  // namespace nexa::isolation::native
