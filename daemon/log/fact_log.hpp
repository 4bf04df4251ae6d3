#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/os/storage.hpp"
#include "core/result.hpp"
#include "daemon/log/log_segment.hpp"
#include "daemon/state/cluster_fact.hpp"

namespace nexa::daemon {

/// No line of an event log is longer. The longest that nexad writes hold a cluster file.
inline constexpr std::size_t longest_event_line = std::size_t{64} << 20;

/// The end of some first events of a log.
struct LogPosition {
  std::uint64_t bytes = 0;  ///< in the segment of the last one
  std::uint64_t lines = 0;  ///< one more than there are events, in all segments
};

/// The journal of facts in a file: JSON Lines, the first of which names the schema. It is the
/// truth of a cluster. One process at a time can have it open.
///
/// `append` collects lines, `commit` writes them and returns once they are on disk (group commit).
/// A crash at any moment leaves a file whose lines up to the last successful commit are whole; what
/// it tore off behind them is cut when the file is opened again. A file that is damaged elsewhere
/// is refused, and never cut.
///
/// After an error of `commit` every later call gives the same error, and the file ends with the
/// last commit that succeeded, or with whole lines behind it.
class FactLog {
 public:
  /// Opens or makes the file, and tells `take` of each fact after `from`. An error of `take` ends
  /// it. Errors also: `conflict` where another process has it open, `corrupt`, those of the
  /// storage. A log with fewer events than were `acknowledged` has been truncated.
  static core::Result<FactLog> open(
      base::Storage& storage, const std::string& path,
      const std::function<core::Result<void>(RecordedFact&& fact, int line)>& take,
      LogPosition from = {}, std::uint64_t acknowledged = 0);

  /// Commits, and continues in a new file of the current format. Whatever another process still
  /// writes into the old one is no part of the log.
  core::Result<void> close_segment();
  [[nodiscard]] const LogSegment& open_segment() const { return segment_; }

  /// Passes on the committed events of the segments that have not been archived.
  core::Result<void> read_present(
      const std::function<core::Result<void>(RecordedFact&& fact, int line)>& take) const;

  void append(const RecordedFact& fact);
  core::Result<void> commit();

  [[nodiscard]] bool has_uncommitted() const { return !buffer_.empty(); }
  [[nodiscard]] std::uint64_t facts() const { return facts_; }
  /// Nothing may be uncommitted.
  [[nodiscard]] LogPosition position() const { return {size_, facts_ + 1}; }
  /// If not, `close_segment` must precede the first new event.
  [[nodiscard]] bool is_of_current_format() const { return segment_.has_checksums(); }
  /// The events at the last commit that found the file truncated; zero if none has.
  [[nodiscard]] std::uint64_t truncated_at() const { return truncated_at_; }
  /// Bytes of a last line that broke off, which were cut.
  [[nodiscard]] std::uint64_t torn_bytes() const { return torn_bytes_; }

 private:
  FactLog(base::Storage& storage, LogSegment segment, std::unique_ptr<base::StorageFile> file)
      : storage_(&storage), segment_(std::move(segment)), file_(std::move(file)) {}
  core::Result<void> replace_file(const std::string& text);
  /// If the file was deleted or replaced by a copy, the open descriptor holds the only whole one.
  core::Result<void> write_again_if_unnamed();

  base::Storage* storage_;
  LogSegment segment_;
  std::unique_ptr<base::StorageFile> file_;
  std::string buffer_;
  std::uint64_t size_ = 0;  ///< bytes that are committed
  std::uint64_t facts_ = 0;
  std::uint64_t torn_bytes_ = 0;
  std::uint64_t truncated_at_ = 0;
  std::optional<core::Error> failure_;
};

/// Tells `take` of each fact of a file, without a lock and changing nothing: for replays. A last
/// line that broke off is passed over.
core::Result<void> read_facts(
    const std::string& path,
    const std::function<core::Result<void>(RecordedFact&& fact, int line)>& take);

/// How many events of the segments that are not archived were verified.
struct LogCoverage {
  std::uint64_t verified = 0;
  std::uint64_t without_checksum = 0;
};

/// Verifies the checksums of a log that has at least so many events, without parsing them. Errors:
/// `corrupt`, those of reading.
core::Result<LogCoverage> verify_log(const std::string& path, std::uint64_t events);

}  // namespace nexa::daemon
