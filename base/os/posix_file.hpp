#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/result.hpp"

namespace nexa::base {

/// An open file descriptor that closes itself.
class FileDescriptor {
 public:
  FileDescriptor() = default;
  explicit FileDescriptor(int fd) : fd_(fd) {}
  FileDescriptor(FileDescriptor&& other) noexcept : fd_(other.release()) {}
  FileDescriptor& operator=(FileDescriptor&& other) noexcept {
    reset(other.release());
    return *this;
  }
  ~FileDescriptor() { reset(-1); }

  [[nodiscard]] int get() const { return fd_; }
  [[nodiscard]] bool is_open() const { return fd_ >= 0; }
  /// Closes what is open, ignores failure, and takes over `fd`.
  void reset(int fd) noexcept;
  int release() noexcept {
    const int fd = fd_;
    fd_ = -1;
    return fd;
  }

 private:
  int fd_ = -1;
};

/// Writes to a descriptor that blocks, and goes on after signals and short writes. False, with
/// errno: only a part, or nothing, was written. It allocates nothing, and so may follow a fork().
bool write_all(int file, std::string_view bytes) noexcept;

/// An `Error` for a failed system call: `cannot <action> '<path>': <reason>`. The code is
/// `not_found` for ENOENT, otherwise `io`; the hint fits the reason.
core::Error system_error(const std::string& action, const std::string& path, int error_number);

/// Makes a folder of mode 0700 that need not be new. Errors: `io`.
core::Result<void> make_folder(const std::string& path);

/// What inputs leave free on a file system of so many bytes, for journals and results: 256 MiB, or
/// a tenth of a smaller one.
[[nodiscard]] std::uint64_t bytes_kept_free(std::uint64_t total_bytes);

/// Creates a directory and its parents, where they are missing. Errors: `io`.
core::Result<void> make_folders(const std::string& path);
/// The same for the directory of a file.
core::Result<void> make_folder_of(const std::string& file);

/// A new file without a name in a directory; empty: in $TMPDIR or /var/tmp. Errors: `io`.
core::Result<FileDescriptor> make_unnamed_file(const std::string& folder = {});

}  // namespace nexa::base
