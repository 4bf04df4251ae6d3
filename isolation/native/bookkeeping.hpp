#pragma once

#include <string>
#include <vector>

// Files that programs maintain for themselves. A pattern is a glob for one or more consecutive
// names anywhere in a path, or for its start if the pattern is absolute. It covers all below.

namespace nexa::isolation::native {

/// The cache directory that holds `path`; empty if there is none. `added` has the site's patterns.
std::string cache_of(const std::string& path, const std::vector<std::string>& added);

/// Whether a file is a cache or a tool's own record, which says nothing about a result. `name` is
/// relative to `directory`.
bool is_bookkeeping(const std::string& directory, const std::string& name,
                    const std::vector<std::string>& added);

/// The same for an absolute path, and a job with that working directory.
bool is_bookkeeping_of(const std::string& working_directory, const std::string& path,
                       const std::vector<std::string>& added);

}  // namespace nexa::isolation::native
