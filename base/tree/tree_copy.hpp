#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/result.hpp"

namespace nexa::base {

struct TreeCopyLimits {
  std::uint64_t bytes = 0;    ///< of all files as a reader counts them, holes included
  std::uint64_t entries = 0;  ///< files, folders and links
};

/// Copies what is at and below some relative paths of a folder that nobody is to be trusted with
/// into another folder, which is made. Links are copied as they are and never followed, holes stay
/// holes, and of the mode only what the owner may do is kept, who may always read. Nobody may
/// write into `from` meanwhile.
///
/// Returns which of the paths are there. Errors: `unsupported` for devices, pipes, sockets, paths
/// that are not relative or lead through links, and trees that are too deep; `limit_exceeded`;
/// `io`, `not_found` for what cannot be written. After an error the copy is in no defined state.
core::Result<std::vector<std::string>> copy_tree(const std::string& from, const std::string& to,
                                                 const std::vector<std::string>& paths,
                                                 const TreeCopyLimits& limits);

}  // namespace nexa::base
