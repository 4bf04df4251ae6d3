#pragma once

#include <string>
#include <string_view>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"

namespace nexa::verify::compare {

/// A temporary file that is removed when this object is destroyed.
class ScratchFile {
 public:
  /// Errors: `io`.
  static core::Result<ScratchFile> create(const std::string& directory);
  ScratchFile(ScratchFile&& other) noexcept;
  ScratchFile& operator=(ScratchFile&&) = delete;
  ~ScratchFile();

  /// Buffered. Errors: `io`.
  core::Result<void> write(std::string_view bytes);
  /// Flushes and closes the file, so that it can be read by its path. Errors: `io`.
  core::Result<void> finish();
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  ScratchFile() = default;
  core::Result<void> flush();

  std::string path_;
  base::FileDescriptor file_;
  std::string buffer_;
};

}  // namespace nexa::verify::compare
