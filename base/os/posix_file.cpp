#include "base/os/posix_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>

namespace nexa::base {
namespace {

const char* hint_for(int error_number) {
  switch (error_number) {
    case ENOSPC:
    case EDQUOT:
    case EFBIG:
      return "free some space or write to another location";
    case EACCES:
    case EPERM:
      return "check the permissions of the file and of its directory";
    case EROFS:
      return "the file system is mounted read-only; write to another location";
    case ENOENT:
      return "check the path; missing directories are not created";
    default:
      return "";
  }
}

}  // namespace

void FileDescriptor::reset(int fd) noexcept {
  if (fd_ >= 0) ::close(fd_);
  fd_ = fd;
}

bool write_all(int file, std::string_view bytes) noexcept {
  while (!bytes.empty()) {
    const ssize_t count = ::write(file, bytes.data(), bytes.size());
    if (count < 0 && errno == EINTR) continue;
    if (count == 0) errno = ENOSPC;  // a device that takes nothing would be asked forever
    if (count <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

core::Error system_error(const std::string& action, const std::string& path, int error_number) {
  // std::generic_category is used because strerror may share its buffer between threads.
  const std::string reason = std::generic_category().message(error_number);
  return core::Error{
      .code = error_number == ENOENT ? core::ErrorCode::not_found : core::ErrorCode::io,
      .message = "cannot " + action + " '" + path + "': " + reason,
      .hint = hint_for(error_number),
      .where = {.file = path, .line = 0, .column = 0}};
}

core::Result<void> make_folder(const std::string& path) {
  if (::mkdir(path.c_str(), S_IRWXU) == 0 || errno == EEXIST) return {};
  return system_error("create directory", path, errno);
}

std::uint64_t bytes_kept_free(std::uint64_t total_bytes) {
  return std::min(std::uint64_t{256} << 20, total_bytes / 10);
}

core::Result<void> make_folders(const std::string& path) {
  std::error_code failure;
  if (!path.empty()) std::filesystem::create_directories(path, failure);
  if (failure) return system_error("create directory", path, failure.value());
  return {};
}

core::Result<void> make_folder_of(const std::string& file) {
  return make_folders(std::filesystem::path(file).parent_path());
}

core::Result<FileDescriptor> make_unnamed_file(const std::string& folder) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread changes the environment.
  const char* const named = std::getenv("TMPDIR");
  const std::string fallback = named == nullptr || *named == '\0' ? "/var/tmp" : named;
  const std::string& chosen = folder.empty() ? fallback : folder;
  std::string path = chosen + "/nexa-XXXXXX";
  FileDescriptor file(::mkostemp(path.data(), O_CLOEXEC));
  if (!file.is_open()) return system_error("create a file in", chosen, errno);
  ::unlink(path.c_str());
  return file;
}

}  // namespace nexa::base
