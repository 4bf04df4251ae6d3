#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "core/time.hpp"

// The directories of a finished job's replicas in one file: a header of the format `nexa.job-pack`,
// and a zstd frame for each replica. A frame has a checksum and needs no other byte of the file, so
// damage loses at most the replica that it hits.

namespace nexa::daemon {

/// A job with more in one replica keeps its directory.
inline constexpr std::size_t most_pack_bytes = std::size_t{1} << 20;
inline constexpr std::size_t most_pack_entries = 256;

struct PackedFile {
  enum class Kind : std::uint8_t { file, directory, link };

  std::string name;  ///< below the replica's directory; a directory precedes what is in it
  Kind kind = Kind::file;
  std::uint32_t mode = 0;
  std::string bytes;  ///< of a link, its target
};

struct PackedReplica {
  std::string name;  ///< of its directory
  std::uint64_t output_bytes = 0;
  std::uint64_t log_bytes = 0;
  std::string files;  ///< compressed

  static PackedReplica of(std::string name, const std::vector<PackedFile>& files);
  /// Errors: `corrupt`, also for a name that leads out of the directory or through a link.
  [[nodiscard]] core::Result<std::vector<PackedFile>> unpack() const;
};

struct JobPack {
  core::Time written{};  ///< the event time of the job's verdict
  std::vector<PackedReplica> replicas;
  std::uint32_t lost = 0;  ///< replicas that cannot be read
  bool has_damaged_header = false;
  bool is_of_version_1 = false;  ///< which has no checksum for the names of its replicas

  /// Errors: `corrupt` if nothing can be read; `unsupported` for a newer format. `path` is for
  /// messages.
  static core::Result<JobPack> parse(std::string_view bytes, const std::string& path);
  /// Errors also: `not_found`, `io`.
  static core::Result<JobPack> read(const std::string& path);
  /// Replaces the file atomically, and returns when it is durable. Errors: `io`.
  [[nodiscard]] core::Result<void> write(const std::string& path) const;
  [[nodiscard]] const PackedReplica* find(std::string_view name) const;
};

[[nodiscard]] bool is_output_file(std::string_view name);
[[nodiscard]] bool is_log_file(std::string_view name);

/// Errors: `limit_exceeded` if it is too large, or has a special file; `io`.
core::Result<std::vector<PackedFile>> read_replica_directory(const std::string& directory);

/// Creates `directory`, which must not exist. `files` are from `PackedReplica::unpack`. Errors:
/// `io`.
core::Result<void> write_replica_directory(const std::vector<PackedFile>& files,
                                           const std::string& directory, bool is_durable);

}  // namespace nexa::daemon
