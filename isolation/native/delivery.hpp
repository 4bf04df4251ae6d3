#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"
#include "isolation/native/file_list.hpp"
#include "isolation/native/stage.hpp"

namespace nexa::isolation::native {

/// How long the earlier content of replaced and deleted files is kept at least.
inline constexpr std::chrono::days backup_time{7};

/// A path that somebody else changed while the job ran. Both versions are kept.
struct Conflict {
  std::string path;
  /// The job's version; empty if the job deleted the path, and `path` if both made the same change.
  std::string kept_as;
};

struct DeliveryRules {
  std::string suffix;  ///< for the job's version of a conflicting file
  /// By absolute path: the size of a file when the script began to append to it.
  std::map<std::string, std::uint64_t> appends{};
  std::vector<std::string> caches{};  ///< see `is_bookkeeping`
  std::string working_directory{};
};

/// The rules for a replica, from its records in the working directory's stage.
DeliveryRules delivery_rules(const Stage& stage, std::uint32_t replica, std::string suffix);

struct Delivered {
  std::vector<Conflict> conflicts;
  /// Relative paths. Their earlier content is in `Stage::backup`.
  std::vector<std::string> replaced;
  std::vector<std::string> deleted;
};

/// Errors: `corrupt` if a file was modified after `changes` was recorded.
core::Result<void> check_unmodified(const Stage& stage, std::uint32_t replica,
                                    const FileList& changes);

/// Lets one job at a time deliver to these directories, so that each sees what the others have
/// changed. The locks last until the result is destroyed.
std::vector<base::FileDescriptor> lock_for_delivery(const std::vector<Stage>& stages);

/// Applies a replica's `changes` to the directory of each stage, of which the first is the working
/// directory. Deletions come last, so that an error loses no input whose product is missing. It can
/// be called again after an interruption. Errors: those of `check_unmodified`, and then nothing is
/// delivered; `io`, `not_found`.
core::Result<std::vector<Delivered>> deliver_changes(std::span<const Stage> stages,
                                                     std::uint32_t replica,
                                                     std::span<const FileList> changes,
                                                     const DeliveryRules& rules);

/// Moves or copies the files that a replica created or changed into the directory `to`, also if the
/// replica was killed. Returns how many there are. Errors: `io`, `not_found`.
core::Result<std::uint64_t> keep_changes(const Stage& stage, std::uint32_t replica,
                                         const std::string& to, bool copies = false);

/// Deletes the user's backups in a directory that are older than `backup_time`.
void remove_old_backups(const std::string& directory);

}  // namespace nexa::isolation::native
