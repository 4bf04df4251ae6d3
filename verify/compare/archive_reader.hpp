#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "core/result.hpp"

/// Reads tar and zip archives, and files compressed with gzip, bzip2, xz or zstd. libarchive is
/// loaded on first use: with its dependencies it would slow down the start of every command.
namespace nexa::verify::compare {

/// The outermost format of a file by its first bytes: `gzip`, `bzip2`, `xz`, `zstd`, `zip` or
/// `tar`. Empty for any other file. Errors: those of `open_result_file`.
core::Result<std::string_view> packing_of(const std::string& path);

/// What is compared of a member besides its data. Times, owners and ordinary permission bits are
/// metadata, and are left out.
struct ArchiveMember {
  std::string name;  ///< empty for the content of a compressed file that is not an archive
  std::string kind;  ///< `a file`, `an executable file`, `a directory`, `a link to 'x'` …
};

struct ArchiveVisitor {
  /// Called for each member, in the order of the archive. Returns whether its data is wanted.
  std::function<core::Result<bool>(const ArchiveMember&)> member;
  /// Called with each piece of that data, and then with an empty one.
  std::function<core::Result<void>(std::string_view)> data;
};

/// Nothing is written to disk and no external program is started. Errors: `corrupt` for a damaged
/// archive; `unsupported` if libarchive is not installed; those of the visitor and of opening.
core::Result<void> read_archive_members(const std::string& path, const ArchiveVisitor& visitor);

}  // namespace nexa::verify::compare
