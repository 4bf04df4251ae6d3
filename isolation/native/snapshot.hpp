#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "isolation/native/stage.hpp"

namespace nexa::isolation::native {

/// How much of a directory is copied. Replicas read the rest from the original.
struct SnapshotLimits {
  std::uint64_t entries = 20'000;  ///< in subdirectories; the smallest ones are copied first
  std::uint64_t file_bytes = std::uint64_t{64} << 20;
  std::uint64_t bytes = std::uint64_t{256} << 20;
  std::uint64_t mounts = 20'000;
  /// Each replica gets its own copy of the smallest files, up to this size. Of the others it mounts
  /// the largest `pooled_files` from the pool, and copies one only to change it.
  std::uint64_t copied_bytes = std::uint64_t{16} << 20;
  std::uint64_t pooled_files = 2'000;
};

struct SnapshotRequest {
  /// Relative paths and glob patterns that are copied whatever their size.
  std::vector<std::string> writable{};
  /// Absolute paths of directories with a snapshot of their own. They stay empty in this one.
  std::vector<std::string> separate{};
  SnapshotLimits limits{};
  std::string pool{};                  ///< see `join_pool`
  std::vector<std::string> omitted{};  ///< absolute paths of files
};

/// Creates an empty stage that only its user can enter. Errors: `io`, `not_found`.
core::Result<void> create_stage(const Stage& stage);

/// Creates the stage with a snapshot of its directory. Errors: `io`, `not_found`;
/// `limit_exceeded` for more large files than `SnapshotLimits::mounts`.
core::Result<void> take_snapshot(const Stage& stage, const SnapshotRequest& request);

/// Gives a replica its own copy of the snapshot, or an empty directory. Errors: `io`, `not_found`.
core::Result<void> prepare_replica(const Stage& stage, std::uint32_t replica, bool has_snapshot);

/// Deletes the stage and those that its replicas have captured, and each directory of stages that
/// is empty then.
void remove_stage(const Stage& stage);

}  // namespace nexa::isolation::native
