#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/tree/output_tree.hpp"
#include "core/model/job_description.hpp"
#include "core/result.hpp"

/// Which files the `outputs` of a job name. In a glob pattern `*`, `?` and `[a-z]` match within one
/// name and `**` matches any number of directories. As in a shell, wildcards do not match a leading
/// dot. A pattern also matches the path that is spelled exactly like it. The path `.`, which only
/// a native job of sbatch has, stands for all files.
namespace nexa::formats::job {

/// Whether `path` contains a wildcard.
bool is_glob(std::string_view path);

/// Whether the whole relative path `name` matches the pattern.
bool glob_matches(std::string_view pattern, std::string_view name);

/// The existing paths below `directory` that a glob pattern matches, sorted. A matching directory
/// is not searched further. Symbolic links match, and are not followed. A link through which a
/// shell would look for matches is therefore returned itself, unless it leads to a file: to one of
/// `files`, which are absolute paths as the job sees them, or to one beside it. Errors: `io`.
core::Result<std::vector<std::string>> expand_glob(const std::string& directory,
                                                   const std::string& pattern,
                                                   const std::set<std::string>& files = {});

/// The entry of `outputs` that applies to a path.
struct OutputMatch {
  std::size_t index = 0;
  bool is_root = false;  ///< the entry names the path itself, not a directory above it
};

/// The entry closest to `name`. At one level an exact path takes precedence over patterns, and a
/// later pattern over an earlier one. Nothing for a path that is not an output.
std::optional<OutputMatch> output_for(const std::vector<core::JobOutput>& outputs,
                                      std::string_view name);

/// Hashes the outputs that a replica left in `directory`. Errors: `not_found` if a required output
/// is missing; those of `hash_tree`.
core::Result<base::OutputTree> hash_job_outputs(const std::string& directory,
                                                const std::vector<core::JobOutput>& outputs,
                                                std::uint64_t most_entries);

/// What the comparison of an output leaves out, for a person; empty if it covers everything.
std::string unverified_part(const core::JobOutput& output);

}  // namespace nexa::formats::job
