#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"

namespace nexa::isolation {

/// Copies the log in the regular file `from`, whatever its offset. Of a log longer than
/// `most_bytes` it writes exactly that many: the beginning, a line that reports the cut, and the
/// end. An I/O error leaves the copy incomplete.
void copy_log(int from, int to, std::uint64_t most_bytes);

/// Bytes that a job has printed, and their position in all that it has printed.
struct LogPart {
  std::uint64_t offset = 0;
  std::string bytes;
};

/// Reads the file of a `JobLog`, finished or not, from `offset` on. The part starts later if those
/// bytes are no longer kept, and is empty if there are no more.
LogPart read_log_part(const std::string& path, std::uint64_t offset, std::size_t most_bytes);

/// A file that gets what a job prints, cut as by `copy_log`.
class JobLog {
 public:
  /// Errors: `io`, `not_found`.
  static core::Result<JobLog> create(const std::string& path, std::uint64_t most_bytes);

  /// Reads what there is from a pipe. False at its end.
  bool read_from(int pipe);
  /// Writes the end of a log that is too long. Until then the file has only its beginning, and a
  /// ring buffer beside it has the latest bytes.
  void finish();

  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  /// The last line that is not empty, without what is not printable, at most 160 bytes.
  [[nodiscard]] std::string last_line() const;
  /// Everything that was said, if it was little.
  [[nodiscard]] const std::string& tail() const { return tail_; }

 private:
  JobLog(std::string path, base::FileDescriptor file, std::uint64_t most_bytes)
      : path_(std::move(path)),
        file_(std::move(file)),
        most_bytes_(most_bytes),
        room_(most_bytes) {}
  void keep(std::string_view text);
  void keep_in_ring(std::string_view text);

  std::string path_;
  base::FileDescriptor file_;
  base::FileDescriptor ring_;
  std::uint64_t most_bytes_;
  std::uint64_t room_;
  std::uint64_t bytes_ = 0;
  std::string tail_;
  std::string end_;  ///< at least the last `most_bytes_ / 2` bytes
};

}  // namespace nexa::isolation
