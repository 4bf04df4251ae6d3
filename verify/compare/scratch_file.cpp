#include "verify/compare/scratch_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <utility>

namespace nexa::verify::compare {

core::Result<ScratchFile> ScratchFile::create(const std::string& directory) {
  std::string path = directory + "/scratch.XXXXXX";
  ScratchFile scratch;
  scratch.file_.reset(::mkostemp(path.data(), O_CLOEXEC));
  if (!scratch.file_.is_open()) return base::system_error("create a file in", directory, errno);
  scratch.path_ = std::move(path);
  return scratch;
}

ScratchFile::ScratchFile(ScratchFile&& other) noexcept
    : path_(std::exchange(other.path_, {})),
      file_(std::move(other.file_)),
      buffer_(std::move(other.buffer_)) {}

ScratchFile::~ScratchFile() {
  if (!path_.empty()) ::unlink(path_.c_str());
}

core::Result<void> ScratchFile::flush() {
  if (!base::write_all(file_.get(), buffer_)) return base::system_error("write", path_, errno);
  buffer_.clear();
  return {};
}

core::Result<void> ScratchFile::write(std::string_view bytes) {
  constexpr std::size_t buffer_bytes = std::size_t{256} << 10;
  buffer_ += bytes;
  return buffer_.size() < buffer_bytes ? core::Result<void>() : flush();
}

core::Result<void> ScratchFile::finish() {
  auto flushed = flush();
  buffer_.shrink_to_fit();
  file_.reset(-1);
  return flushed;
}

}  // namespace nexa::verify::compare
