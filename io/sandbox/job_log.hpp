#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/result.hpp"
#include "io/os/posix_file.hpp"

namespace nexa::io {

/// A file that gets the beginning of what a job prints. The rest is counted, and its last line
/// remembered.
class JobLog {
 public:
  /// Errors: `io`, `not_found`.
  static core::Result<JobLog> create(const std::string& path, std::uint64_t most_bytes);

  /// Reads what there is from a pipe. False at its end.
  bool read_from(int pipe);

  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  /// The last line that is not empty, without what is not printable, at most 160 bytes.
  [[nodiscard]] std::string last_line() const;
  /// Everything that was said, if it was little.
  [[nodiscard]] const std::string& tail() const { return tail_; }

 private:
  JobLog(FileDescriptor file, std::uint64_t most_bytes)
      : file_(std::move(file)), room_(most_bytes) {}
  void keep(std::string_view text);

  FileDescriptor file_;
  std::uint64_t room_;
  std::uint64_t bytes_ = 0;
  std::string tail_;
};

}  // namespace nexa::io
