#include "base/os/read_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "base/os/chunk_bytes.hpp"
#include "base/os/posix_file.hpp"

namespace nexa::base {
namespace {

constexpr std::size_t least_room = 512;

}  // namespace

core::Result<std::string> read_file(const std::string& path, std::size_t most_bytes) {
  const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open()) return system_error("open", path, errno);
  // One byte more than the file says to have, so that its end is seen without more room. Most files
  // are small, and memory that is not used costs more than they do.
  struct stat status {};
  const bool is_sized = ::fstat(file.get(), &status) == 0 && status.st_size > 0;
  const std::size_t expected = is_sized ? static_cast<std::size_t>(status.st_size) : least_room;
  std::string bytes(std::min(expected, most_bytes) + 1, '\0');
  std::size_t filled = 0;
  while (filled <= most_bytes) {
    if (filled == bytes.size()) bytes.resize(std::min(filled + chunk_bytes, most_bytes + 1));
    const ssize_t count = ::read(file.get(), bytes.data() + filled, bytes.size() - filled);
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return system_error("read", path, errno);
    if (count == 0) {
      bytes.resize(filled);
      return bytes;
    }
    filled += static_cast<std::size_t>(count);
  }
  return core::Error{
      .code = core::ErrorCode::limit_exceeded,
      .message = "'" + path + "' is larger than " + std::to_string(most_bytes) + " bytes",
      .hint = "check that this is the right file",
      .where = {.file = path, .line = 0, .column = 0}};
}

}  // namespace nexa::base
