#include "base/tree/tree_copy.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <memory>
#include <string_view>
#include <utility>

#include "base/os/posix_file.hpp"

namespace nexa::base {
namespace {

using core::Error;
using core::ErrorCode;
using core::Result;

/// A tree deeper than this would be no result, and would need as many open folders.
constexpr std::size_t most_depth = 128;

/// As text for messages: what is not printable is shown as `?`, and long names are cut.
std::string printable_name(std::string_view name) {
  constexpr std::size_t most = 120;
  std::string out;
  for (const char c : name.substr(0, most)) out += c >= ' ' && c < 127 ? c : '?';
  return name.size() > most ? out + "…" : out;
}

Error refused_entry(const std::string& name, const std::string& why) {
  return core::make_error(ErrorCode::unsupported,
                          "the output '" + printable_name(name) + "' " + why,
                          "outputs must be regular files, directories, or links within them");
}

const char* kind_text(mode_t mode) {
  if (S_ISFIFO(mode)) return "is a pipe";
  if (S_ISSOCK(mode)) return "is a socket";
  return "is a device";
}

/// The parts of a relative path; none if it is not one.
std::vector<std::string> parts_of(const std::string& path) {
  std::vector<std::string> parts;
  std::string_view rest = path;
  while (true) {
    const std::size_t slash = rest.find('/');
    const std::string part(rest.substr(0, slash));
    if (part.empty() || part == "." || part == "..") return {};
    parts.push_back(part);
    if (slash == std::string_view::npos) return parts;
    rest.remove_prefix(slash + 1);
  }
}

class TreeCopy {
 public:
  explicit TreeCopy(const TreeCopyLimits& limits) : limits_(limits) {}

  /// An entry of a folder, and all below it.
  Result<void> copy_entry(int from, int to, const std::string& name, const std::string& path,
                          std::size_t depth) {
    struct stat status {};
    if (::fstatat(from, name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) {
      return system_error("read", printable_name(path), errno);
    }
    // Two of the paths may lie in each other. What was copied before does not count again.
    struct stat copied {};
    const bool is_copied = ::fstatat(to, name.c_str(), &copied, AT_SYMLINK_NOFOLLOW) == 0;
    if (is_copied && !S_ISDIR(status.st_mode)) return {};
    if (!is_copied && ++entries_ > limits_.entries) {
      return core::make_error(ErrorCode::limit_exceeded, "the outputs contain more than " +
                                                             std::to_string(limits_.entries) +
                                                             " files and directories");
    }
    if (depth > most_depth || path.size() >= PATH_MAX / 2) {
      return refused_entry(path, "is nested too deeply");
    }
    if (S_ISLNK(status.st_mode)) return copy_link(from, to, name, path);
    if (S_ISREG(status.st_mode)) return copy_file(from, to, name, path, status);
    if (!S_ISDIR(status.st_mode)) return refused_entry(path, kind_text(status.st_mode));
    return copy_folder(from, to, name, path, depth);
  }

 private:
  static Result<void> copy_link(int from, int to, const std::string& name,
                                const std::string& path) {
    std::array<char, PATH_MAX> target{};
    const ssize_t length = ::readlinkat(from, name.c_str(), target.data(), target.size() - 1);
    if (length < 0) return system_error("read", printable_name(path), errno);
    if (::symlinkat(target.data(), to, name.c_str()) != 0) {
      return system_error("copy", printable_name(path), errno);
    }
    return {};
  }

  Result<void> copy_file(int from, int to, const std::string& name, const std::string& path,
                         const struct stat& status) {
    bytes_ += static_cast<std::uint64_t>(status.st_size);
    if (bytes_ > limits_.bytes) {
      return core::make_error(ErrorCode::limit_exceeded,
                              "the outputs are larger than " + std::to_string(limits_.bytes) +
                                  " bytes, including holes in sparse files");
    }
    const FileDescriptor source(
        ::openat(from, name.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
    if (!source.is_open()) return system_error("read", printable_name(path), errno);
    const FileDescriptor copy(
        ::openat(to, name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    if (!copy.is_open()) return system_error("copy", printable_name(path), errno);
    const bool is_done = ::ftruncate(copy.get(), status.st_size) == 0 &&
                         copy_data(source.get(), copy.get(), status.st_size) &&
                         ::fchmod(copy.get(), (status.st_mode & 0700) | S_IRUSR) == 0;
    if (!is_done) return system_error("copy", printable_name(path), errno);
    return {};
  }

  /// What is no hole. False with errno.
  static bool copy_data(int from, int to, off_t bytes) {
    off_t at = 0;
    while (at < bytes) {
      const off_t begin = ::lseek(from, at, SEEK_DATA);
      if (begin < 0 && errno == ENXIO) return true;
      const off_t end = begin < 0 ? -1 : ::lseek(from, begin, SEEK_HOLE);
      if (end < 0 || ::lseek(to, begin, SEEK_SET) < 0) return false;
      for (at = begin; at < end;) {
        const ssize_t count = ::sendfile(to, from, &at, static_cast<std::size_t>(end - at));
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return false;
        if (count == 0) return true;
      }
    }
    return true;
  }

  Result<void> copy_folder(int from, int to, const std::string& name, const std::string& path,
                           std::size_t depth) {
    constexpr int flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
    FileDescriptor source(::openat(from, name.c_str(), flags));
    if (!source.is_open()) return system_error("read", printable_name(path), errno);
    if (::mkdirat(to, name.c_str(), 0700) != 0 && errno != EEXIST) {
      return system_error("copy", printable_name(path), errno);
    }
    const FileDescriptor copy(::openat(to, name.c_str(), flags));
    if (!copy.is_open()) return system_error("copy", printable_name(path), errno);
    const std::unique_ptr<DIR, int (*)(DIR*)> opened(::fdopendir(source.get()), ::closedir);
    if (!opened) return system_error("read", printable_name(path), errno);
    const int folder = source.release();
    errno = 0;
    // NOLINTNEXTLINE(concurrency-mt-unsafe): nobody else reads this folder.
    while (const dirent* const entry = ::readdir(opened.get())) {
      const std::string below(static_cast<const char*>(entry->d_name));
      if (below == "." || below == "..") continue;
      auto done = copy_entry(folder, copy.get(), below, path + '/' + below, depth + 1);
      if (!done) return done;
      errno = 0;
    }
    if (errno != 0) return system_error("read", printable_name(path), errno);
    return {};
  }

  TreeCopyLimits limits_;
  std::uint64_t bytes_ = 0;
  std::uint64_t entries_ = 0;
};

/// Opens the folder that a path's last part is in, on both sides. Not open where it is not there.
Result<std::pair<FileDescriptor, FileDescriptor>> open_parents(
    const std::string& from, const std::string& to, const std::string& path,
    const std::vector<std::string>& parts) {
  constexpr int flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
  FileDescriptor source(::open(from.c_str(), flags));
  FileDescriptor copy(::open(to.c_str(), flags));
  if (!source.is_open() || !copy.is_open()) return system_error("copy to", to, errno);
  for (std::size_t i = 0; i + 1 < parts.size(); ++i) {
    FileDescriptor next(::openat(source.get(), parts[i].c_str(), flags));
    if (!next.is_open() && errno == ENOENT) return std::pair(FileDescriptor(), FileDescriptor());
    if (!next.is_open() && (errno == ELOOP || errno == ENOTDIR)) {
      return refused_entry(path, "has a path component that is not a directory");
    }
    if (!next.is_open()) return system_error("read", printable_name(path), errno);
    source = std::move(next);
    if (::mkdirat(copy.get(), parts[i].c_str(), 0700) != 0 && errno != EEXIST) {
      return system_error("copy to", to, errno);
    }
    copy.reset(::openat(copy.get(), parts[i].c_str(), flags));
    if (!copy.is_open()) return system_error("copy to", to, errno);
  }
  return std::pair(std::move(source), std::move(copy));
}

}  // namespace

Result<std::vector<std::string>> copy_tree(const std::string& from, const std::string& to,
                                           const std::vector<std::string>& paths,
                                           const TreeCopyLimits& limits) {
  if (::mkdir(to.c_str(), 0700) != 0) return system_error("create", to, errno);
  TreeCopy copy(limits);
  std::vector<std::string> found;
  for (const std::string& path : paths) {
    const std::vector<std::string> parts = parts_of(path);
    if (parts.empty()) return refused_entry(path, "is not a path inside the working directory");
    auto parents = open_parents(from, to, path, parts);
    if (!parents) return std::move(parents).error();
    const int source = parents->first.get();
    struct stat status {};
    if (source < 0) continue;
    if (::fstatat(source, parts.back().c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) {
      if (errno == ENOENT) continue;
      if (errno == ENAMETOOLONG) return refused_entry(path, "has a name that is too long");
      return system_error("read", printable_name(path), errno);
    }
    auto done = copy.copy_entry(source, parents->second.get(), parts.back(), path, parts.size());
    if (!done) return done.error();
    found.push_back(path);
  }
  return found;
}

}  // namespace nexa::base
