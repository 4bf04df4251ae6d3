#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"
#include "isolation/sandbox/system_files.hpp"

// The `/etc` that a job sees.

namespace nexa::isolation {

/// Creates a short file that every user can read. False with errno.
bool write_public_file(const std::string& path, std::string_view text, mode_t mode = 0444);

/// Writes users, hosts and the mount points for bubblewrap into the directory `target`.
/// Errors: `io`.
core::Result<void> write_basic_etc(const std::string& target, bool with_network);

/// `copy_software_config`, and the settings that make results equal on all nodes. Errors: `io`.
core::Result<void> write_software_etc(const std::string& etc, const std::string& target,
                                      const MountDirectory& mount);

/// A copy on disk of the `/etc` of jobs without an image or network. It takes one mount where
/// assembling it takes dozens, each of which slows every later step of bubblewrap.
class CachedEtc {
 public:
  /// The copy of the present state of `etc` below `cache`, which is made if it is missing. Other
  /// copies are removed, unless a process holds them. Nothing if `cache` cannot be written.
  static std::optional<CachedEtc> provide(const std::string& etc, const std::string& cache);

  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  CachedEtc(std::string path, base::FileDescriptor lock)
      : path_(std::move(path)), lock_(std::move(lock)) {}

  std::string path_;
  base::FileDescriptor lock_;  ///< forked processes share it
};

}  // namespace nexa::isolation
