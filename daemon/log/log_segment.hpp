#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/os/storage.hpp"
#include "core/result.hpp"

namespace nexa::daemon {

/// Version 2 names its rule sets, 3 has `after` in its header, and 4 a checksum in each line.
inline constexpr unsigned current_log_version = 4;

/// Of the first bytes of a file.
struct SegmentDigest {
  std::uint64_t bytes = 0;
  std::string sha256;
  friend bool operator==(const SegmentDigest&, const SegmentDigest&) = default;
};

/// One file of an event log. A log is one file until it is archived, a standby takes over, or its
/// format changes. Each file names in its header how many events precede it.
struct LogSegment {
  std::string path;
  std::uint64_t after = 0;  ///< events in earlier segments
  /// Of a closed segment. Later lines were never acknowledged, and are ignored.
  std::optional<std::uint64_t> last;
  unsigned version = 0;
  std::uint64_t header_bytes = 0;           ///< zero: the file has no complete line
  std::optional<SegmentDigest> previous{};  ///< of the segment before, if that has no checksums

  [[nodiscard]] bool has_checksums() const { return version >= current_log_version; }
};

/// The first line of a segment that follows so many events.
std::string segment_header(std::uint64_t after, const std::optional<SegmentDigest>& previous = {});

/// The same for a segment that replaces one with that SHA-256, which an archive may hold.
std::string header_of_edited_segment(std::uint64_t after, const std::string& original);

/// Errors: `corrupt`, `unsupported`, `io`.
core::Result<LogSegment> read_segment_header(base::StorageFile& file, const std::string& path);

/// Where the log at `path` keeps the closed segment that ends with event `last`.
std::string closed_segment_path(const std::string& path, std::uint64_t last);

/// The segments before `open`, the oldest first, back to the one with event `first`. If some have
/// been archived, the list begins after them. Errors: as above.
core::Result<std::vector<LogSegment>> closed_segments(base::Storage& storage,
                                                      const LogSegment& open, std::uint64_t first);

/// The same with the open segment at its end. Errors also: `not_found` if one is missing.
core::Result<std::vector<LogSegment>> segments_since(base::Storage& storage, const LogSegment& open,
                                                     std::uint64_t first);

}  // namespace nexa::daemon
