#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/stage.hpp"

// The result of a native replica is what its script changed. The files stay in the stage, and nexad
// receives a summary: the files that are small or need a comparator, and the digests of the rest.

namespace nexa::isolation::native {

/// In a summary: one line for each change that is not there as a file.
inline constexpr const char* digests_name = ".nexapod/digests";
/// In a summary: the standard output, if the script wrote no file that is compared.
inline constexpr const char* printed_name = "stdout.txt";

struct ComparedChanges {
  std::vector<core::JobOutput> outputs;  ///< the job's rules
  bool sorts_printed = false;            ///< several tasks print in any order
  std::vector<std::string> caches{};     ///< the site's patterns for `is_bookkeeping`
  friend bool operator==(const ComparedChanges&, const ComparedChanges&) = default;
};

/// The changes that `summarize_changes` has recorded, or else those in the replica's copy now.
/// Errors: `io`, `not_found`.
core::Result<FileList> changes_of(const Stage& stage, std::uint32_t replica);

/// What rules and summaries call a file of `stage`: its path relative to the working directory,
/// whose stage is `first`, or else `@` and its absolute path.
std::string result_name(const Stage& first, const Stage& stage, const std::string& name);

/// The rule for a file of that name; null if the file is not compared.
const core::JobOutput* comparing_rule(const std::vector<core::JobOutput>& outputs,
                                      const std::string& name);

/// Records the changes of a replica in its stages, and writes their summary into the existing
/// directory `summary`.
/// Deletes the replica's copies of files that it has not changed.
/// Errors: `not_found`, with the path as `message`, for a missing output; `io`, `conflict`.
core::Result<void> summarize_changes(const std::vector<Stage>& stages, std::uint32_t replica,
                                     const ComparedChanges& rules, const std::string& summary);

/// Whether the path has the name that Slurm gives an output file by default.
bool is_slurm_log(const std::string& path);

/// The text with its lines in ascending order.
std::string sorted_lines(const std::string& text);

}  // namespace nexa::isolation::native
