#pragma once

#include <string>

#include "core/bytes/digest.hpp"
#include "core/result.hpp"

namespace nexa::isolation {

/// Identifies an installation by its content, since package managers and images give all files one
/// modification time. It is the SHA-256 of what this prints in `directory`, for a job's user:
///
///   find . -type f -readable -exec sha256sum -z {} \; -perm /111 -printf 'executable %p\0' -o
///     -type l -printf 'link %p -> %l\0' | LC_ALL=C sort -z
///
/// A file is read again only if its inode, size, mtime or ctime has changed. Its digest is cached
/// below `images`, the machine's directory for software that can be derived again.
///
/// Errors: `refused` for more than a million files, or if the directory cannot be read.
core::Result<core::Digest> software_digest(const std::string& directory, const std::string& images);

}  // namespace nexa::isolation
