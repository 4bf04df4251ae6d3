#include "base/tree/content_cache.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <utility>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "base/os/file_error.hpp"

namespace nexa::base {
namespace {

using core::Digest;
using core::Error;
using core::ErrorCode;
using core::Result;

constexpr std::size_t copied_bytes = std::size_t{256} << 10;
constexpr std::size_t digits_of_folder = 2;
// Files grow here until they are whole; on the same file system, so that a rename suffices.
constexpr const char* growing_folder = "/partial";

/// Puts what a folder lists on disk, as far as its file system can do that.
void sync_cache_folder(const std::string& path) {
  const FileDescriptor folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder.is_open()) ::fsync(folder.get());
}

/// Makes a folder, which only its owner may write to, where it is missing.
Result<void> make_cache_folder(const std::string& path) {
  if (::mkdir(path.c_str(), 0755) != 0)
    return errno == EEXIST ? Result<void>() : system_error("create directory", path, errno);
  sync_cache_folder(path + "/..");
  return {};
}

bool is_cached_file(const struct stat& status) {
  // An executor sets the owner's write bit, which a job's copy of the file inherits.
  return S_ISREG(status.st_mode) && (status.st_mode & (S_IWGRP | S_IWOTH)) == 0;
}

bool is_intact(const std::string& path, const Digest& digest) {
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0 || !is_cached_file(status)) return false;
  const Result<Digest> found = sha256_file(path);
  return found && *found == digest;
}

/// Where the time cannot be set, the file counts as unused since it came.
void note_use(const std::string& path) {
  const std::array<timespec, 2> now{timespec{.tv_sec = 0, .tv_nsec = UTIME_OMIT},
                                    timespec{.tv_sec = 0, .tv_nsec = UTIME_NOW}};
  ::utimensat(AT_FDCWD, path.c_str(), now.data(), AT_SYMLINK_NOFOLLOW);
}

std::string cached_path(const std::string& folder, const Digest& digest) {
  const std::string digits = core::to_hex(digest);
  return folder + "/" + digits.substr(0, digits_of_folder) + "/" + digits.substr(digits_of_folder);
}

/// Calls `visit` with the name of each entry of a folder but `.` and `..`.
template <class Visit>
Result<void> each_name(const std::string& path, const Visit& visit) {
  const std::unique_ptr<DIR, int (*)(DIR*)> listing(::opendir(path.c_str()), ::closedir);
  if (listing == nullptr) return system_error("read", path, errno);
  while (true) {
    errno = 0;
    const dirent* const entry = ::readdir(listing.get());
    if (entry == nullptr && errno != 0) return system_error("read", path, errno);
    if (entry == nullptr) return {};
    const std::string name = entry->d_name;
    if (name != "." && name != "..") visit(name);
  }
}

/// Removes the files of processes that were killed while they wrote them.
Result<void> remove_left_behind(const std::string& folder) {
  const std::string growing = folder + growing_folder;
  return each_name(growing, [&](const std::string& name) {
    const std::string path = growing + "/" + name;
    const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
    if (!file.is_open() || ::flock(file.get(), LOCK_EX | LOCK_NB) != 0) return;
    struct stat here {};
    struct stat there {};
    const bool same = ::fstat(file.get(), &here) == 0 && ::lstat(path.c_str(), &there) == 0 &&
                      here.st_ino == there.st_ino;
    // One that was made a moment ago may not be locked yet.
    constexpr std::int64_t old_s = 60;
    struct timespec now {};
    ::clock_gettime(CLOCK_REALTIME, &now);
    if (same && now.tv_sec - here.st_mtim.tv_sec > old_s) ::unlink(path.c_str());
  });
}

Error wrong_digest(const Digest& found, const Digest& expected) {
  return core::make_error(
      ErrorCode::refused,
      "the SHA-256 is " + core::to_hex(found) + ", not " + core::to_hex(expected),
      "the source does not match the pinned digest: check its origin, and update the pin only if "
      "the change is intended");
}

}  // namespace

Result<ContentCache> ContentCache::open(std::string folder) {
  while (folder.size() > 1 && folder.ends_with('/')) folder.pop_back();
  if (folder.empty()) return system_error("create directory", folder, ENOENT);
  for (std::size_t slash = folder.find('/', 1); slash != std::string::npos;
       slash = folder.find('/', slash + 1)) {
    // What is there already may be anybody's; what is really wrong shows at the end.
    ::mkdir(folder.substr(0, slash).c_str(), 0755);
  }
  for (const std::string& path : {folder, folder + growing_folder}) {
    if (const Result<void> made = make_cache_folder(path); !made) return made.error();
  }
  if (const Result<void> removed = remove_left_behind(folder); !removed) return removed.error();
  return ContentCache(std::move(folder));
}

std::optional<std::string> ContentCache::find(const Digest& digest) const {
  std::string path = cached_path(folder_, digest);
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0 || !is_cached_file(status)) return std::nullopt;
  note_use(path);
  return path;
}

Result<bool> ContentCache::verify(const Digest& digest) const {
  const std::string path = cached_path(folder_, digest);
  const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!file.is_open() && errno == ENOENT) return false;
  // A lack of descriptors or memory says nothing about the file.
  if (!file.is_open() && errno != ELOOP && errno != EACCES && errno != EIO)
    return system_error("open", path, errno);
  struct stat status {};
  if (file.is_open() && ::fstat(file.get(), &status) == 0 && is_cached_file(status)) {
    const Result<Digest> found = sha256_file(path);
    if (!found) return found.error();
    if (*found == digest) return true;
  }
  if (::unlink(path.c_str()) != 0 && errno != ENOENT) {
    return system_error("remove the corrupt file", path, errno);
  }
  return false;
}

Result<Digest> ContentCache::add(const FileDescriptor& from, std::uint64_t most_bytes,
                                 const std::optional<Digest>& expected,
                                 const Permission& permission) const {
  struct stat status {};
  if (::fstat(from.get(), &status) != 0) return system_error("read", "the source", errno);
  if (!S_ISREG(status.st_mode)) {
    return core::make_error(ErrorCode::unsupported, "the source is not a regular file",
                            "save piped data to a file first; add a directory file by file");
  }
  const auto may_write = [&](std::uint64_t bytes) {
    return permission ? permission(bytes) : Result<void>();
  };
  if (auto may = may_write(static_cast<std::uint64_t>(status.st_size)); !may) return may.error();
  Result<CacheWriter> writer = begin(most_bytes);
  if (!writer) return writer.error();
  std::vector<char> buffer(copied_bytes);
  while (true) {
    const ssize_t count = ::read(from.get(), buffer.data(), buffer.size());
    if (count == 0) return writer->finish(expected);
    if (count < 0) {
      if (errno == EINTR) continue;
      return system_error("read", "the source", errno);
    }
    const auto bytes = static_cast<std::size_t>(count);
    if (auto may = may_write(bytes); !may) return may.error();
    const Result<void> written = writer->write({buffer.data(), bytes});
    if (!written) return written.error();
  }
}

Result<CacheWriter> ContentCache::begin(std::uint64_t most_bytes) const {
  std::string pattern = folder_ + growing_folder + "/XXXXXX";
  FileDescriptor file(::mkostemp(pattern.data(), O_CLOEXEC));
  if (!file.is_open()) return system_error("create a file in", folder_, errno);
  // Held as long as the file grows, so that another process can tell what a killed one left.
  ::flock(file.get(), LOCK_EX | LOCK_NB);
  return CacheWriter(folder_, std::move(pattern), std::move(file), most_bytes);
}

CacheWriter::CacheWriter(std::string folder, std::string path, FileDescriptor file,
                         std::uint64_t most_bytes)
    : folder_(std::move(folder)),
      path_(std::move(path)),
      file_(std::move(file)),
      most_bytes_(most_bytes) {}

CacheWriter::CacheWriter(CacheWriter&& other) noexcept
    : folder_(std::move(other.folder_)),
      path_(std::exchange(other.path_, {})),
      file_(std::move(other.file_)),
      stream_(std::move(other.stream_)),
      bytes_(other.bytes_),
      most_bytes_(other.most_bytes_) {}

CacheWriter::~CacheWriter() {
  if (!path_.empty()) ::unlink(path_.c_str());
}

Result<void> CacheWriter::write(std::string_view bytes) {
  if (bytes.size() > most_bytes_ - bytes_) {
    return core::make_error(ErrorCode::limit_exceeded,
                            "the source is larger than " + std::to_string(most_bytes_) + " bytes",
                            "use a smaller input, or ask for a higher limit");
  }
  bytes_ += bytes.size();
  stream_.add(bytes);
  if (!write_all(file_.get(), bytes)) return system_error("write", path_, errno);
  return {};
}

Result<void> CacheWriter::restart() {
  bytes_ = 0;
  stream_ = Sha256Stream();
  if (::ftruncate(file_.get(), 0) != 0 || ::lseek(file_.get(), 0, SEEK_SET) != 0) {
    return system_error("write", path_, errno);
  }
  return {};
}

Result<Digest> CacheWriter::finish(const std::optional<Digest>& expected) {
  const Digest digest = stream_.finish();
  if (expected && *expected != digest) return wrong_digest(digest, *expected);
  const std::string path = cached_path(folder_, digest);
  const std::string inner = path.substr(0, path.rfind('/'));
  if (const Result<void> made = make_cache_folder(inner); !made) return made.error();
  if (::fchmod(file_.get(), 0444) != 0 || ::fsync(file_.get()) != 0) {
    return system_error("write", path_, errno);
  }
  // A sandbox may be mounting the file that is there, so only a damaged one is replaced.
  if (::link(path_.c_str(), path.c_str()) == 0 || is_intact(path, digest)) {
    note_use(path);
    ::unlink(path_.c_str());
  } else if (std::rename(path_.c_str(), path.c_str()) != 0) {
    return system_error("write", path, errno);
  }
  path_.clear();
  sync_cache_folder(inner);
  return digest;
}

}  // namespace nexa::base
