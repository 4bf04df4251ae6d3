#pragma once

#include <string>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"
#include "isolation/native/file_list.hpp"

// A placeholder is an empty file or directory in a replica's copy. The view mounts the content on
// it read-only, until the replica first changes it.

namespace nexa::isolation::native {

/// Marks an empty file or directory. Errors: `io`, `not_found`.
core::Result<void> mark_placeholder(const std::string& path);

bool is_placeholder(const FileEntry& entry);

/// Locks the placeholders of a replica, whose directory in the stage is `scratch`, until the result
/// is closed. It does nothing on a file system without locks.
base::FileDescriptor lock_placeholders(const std::string& scratch, bool is_exclusive);

/// Replaces the placeholders at and below `path` by copies, which detaches their mounts in all
/// views. Call it outside the view. `viewed` leads to `path` in the view, and `scratch` is the
/// replica's directory in the stage. Errors: `limit_exceeded` for a directory or a huge file; `io`.
core::Result<void> replace_placeholders(const std::string& path, const std::string& viewed,
                                        const std::string& scratch, bool keeps_content);

}  // namespace nexa::isolation::native
