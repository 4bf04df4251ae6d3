#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

// The regular files of a directory as one file, with the same bytes for the same content:
//
//   nexa.directory/1
//   SIZE MODE NAME      for each file, followed by its bytes; MODE is x (executable) or -
//
// Each line ends with a line feed. NAME is a relative path.

namespace nexa::base {

inline constexpr std::size_t most_packed_files = 1'000'000;

/// Passes the packed form to `write`. `names` are relative to `directory`, and links are followed.
/// Errors: `unsupported` for a name or a file that cannot be packed; `conflict` if a file shrinks;
/// `io`, `not_found`; those of `write`.
core::Result<void> pack_directory(const std::string& directory,
                                  const std::vector<std::string>& names,
                                  const std::function<core::Result<void>(std::string_view)>& write);

struct FileToPack {
  std::string name;
  std::string path;
  bool is_executable = false;  ///< even if its mode does not say so
};

/// The same for files from several directories.
core::Result<void> pack_files(const std::vector<FileToPack>& files,
                              const std::function<core::Result<void>(std::string_view)>& write);

/// Creates `directory`, which must not exist. Nothing outside of it is written, whatever the file
/// contains. Errors: `corrupt`, `io`.
core::Result<void> unpack_directory(const std::string& file, const std::string& directory);

/// An upper estimate of the disk space that `unpack_directory` takes. Errors: `corrupt`, `io`.
core::Result<std::uint64_t> unpacked_bytes(const std::string& file);

}  // namespace nexa::base
