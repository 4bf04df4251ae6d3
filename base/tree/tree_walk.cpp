#include "base/tree/tree_walk.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <memory>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/os/file_error.hpp"
#include "base/text/source.hpp"

namespace nexa::base {
namespace {

using core::Error;
using core::ErrorCode;
using core::Result;

// Each level has an open folder while what is below is walked.
constexpr std::uint32_t deepest_tree = 128;
// The longest path that the system takes is of 4,095 bytes; the rest is for what is in front.
constexpr std::size_t most_name_bytes = 3840;
constexpr std::size_t most_target_bytes = 4096;

constexpr int without_links = O_NOFOLLOW | O_CLOEXEC;

const char* kind_of_mode(mode_t mode) {
  if (S_ISFIFO(mode)) return "a pipe";
  if (S_ISSOCK(mode)) return "a socket";
  return "a device";
}

Error bad_entry(const std::string& path, const std::string& what) {
  return file_error(ErrorCode::unsupported, "output " + in_quotes(path) + " " + what,
                    "outputs must be files, directories, or relative links between them", path);
}

Error too_large(const std::string& path, const std::string& what) {
  return file_error(ErrorCode::limit_exceeded, what + ", at " + in_quotes(path),
                    "pack the outputs into fewer files, or declare fewer outputs", path);
}

/// What went away while it was looked at is a change, not a file that never was there.
Error lost(const std::string& action, const std::string& path, int error_number) {
  if (error_number == ENOENT || error_number == ENOTDIR || error_number == ELOOP) {
    return changed_meanwhile(path);
  }
  return system_error(action, path, error_number);
}

using OpenFolder = std::unique_ptr<DIR, int (*)(DIR*)>;

}  // namespace

std::string TreeWalk::path_of(std::string_view name) const {
  return name.empty() ? folder_ : folder_ + "/" + std::string(name);
}

Result<TreeWalk> TreeWalk::open(const std::string& folder, const TreeLimits& limits) {
  FileDescriptor root(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!root.is_open()) return system_error("open", folder, errno);
  return TreeWalk(folder, std::move(root), limits);
}

/// The folder that a name is in. With `O_PATH` it need not be readable, as for any other path.
Result<FileDescriptor> TreeWalk::open_folder_of(std::string_view name) const {
  FileDescriptor folder(::openat(root_.get(), ".", O_PATH | O_DIRECTORY | without_links));
  if (!folder.is_open()) return system_error("open", folder_, errno);
  std::size_t start = 0;
  for (std::size_t end = name.find('/'); end < name.size(); end = name.find('/', start)) {
    const std::string part(name.substr(start, end - start));
    const int next = ::openat(folder.get(), part.c_str(), O_PATH | O_DIRECTORY | without_links);
    if (next < 0) return lost("open", path_of(name.substr(0, end)), errno);
    folder.reset(next);
    start = end + 1;
  }
  return folder;
}

Result<std::vector<WalkedEntry>> TreeWalk::walk(const TreePaths& paths) {
  paths_ = &paths;
  found_.clear();
  bytes_ = 0;
  for (const std::string& path : paths) {
    const std::size_t slash = path.rfind('/');
    const bool is_listed_above =
        slash != std::string::npos && is_at_or_below(paths, path.substr(0, slash));
    const bool whole_folder = !path.empty() && paths.contains(std::string_view{});
    if (is_listed_above || whole_folder) continue;
    if (const Result<void> visited = visit_path(path); !visited) return visited.error();
  }
  return std::move(found_);
}

Result<void> TreeWalk::visit_path(const std::string& path) {
  if (path.empty()) {
    FileDescriptor again(::openat(root_.get(), ".", O_RDONLY | O_DIRECTORY | without_links));
    if (!again.is_open()) return system_error("open", folder_, errno);
    return visit_folder(std::move(again), path, 0);
  }
  const Error missing =
      file_error(ErrorCode::not_found, in_quotes(path) + " does not exist in " + in_quotes(folder_),
                 "check the path, and that none of its components is a link", path);
  const std::size_t slash = path.rfind('/');
  const Result<FileDescriptor> folder = open_folder_of(path);
  if (!folder) {
    return folder.error().code == ErrorCode::conflict ? missing : folder.error();
  }
  const std::string leaf = slash == std::string::npos ? path : path.substr(slash + 1);
  struct stat status {};
  if (::fstatat(folder->get(), leaf.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0 &&
      errno == ENOENT) {
    return missing;
  }
  std::uint32_t level = 0;
  for (const char c : path) level += c == '/' ? 1 : 0;
  return visit(folder->get(), leaf, path, level);
}

Result<void> TreeWalk::note(WalkedEntry walked) {
  const std::string& name = walked.entry.name;
  if (found_.size() >= limits_.entries) {
    return too_large(path_of(name),
                     "there are more than " + std::to_string(limits_.entries) + " outputs");
  }
  if (walked.entry.bytes > limits_.bytes - bytes_) {
    return too_large(path_of(name),
                     "the outputs are larger than " + std::to_string(limits_.bytes) + " bytes");
  }
  bytes_ += walked.entry.bytes;
  found_.push_back(std::move(walked));
  return {};
}

Result<void> TreeWalk::visit(int folder, const std::string& leaf, const std::string& name,
                             std::uint32_t level) {
  const std::string path = path_of(name);
  if (const std::string problem = name_problem(leaf); !problem.empty()) {
    return bad_entry(path, "has a name that " + problem);
  }
  if (name.size() > most_name_bytes || level >= deepest_tree) {
    return too_large(path, "an output is nested too deeply");
  }
  struct stat status {};
  if (::fstatat(folder, leaf.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) {
    return lost("read", path, errno);
  }
  WalkedEntry walked;
  walked.entry.name = name;
  if (S_ISDIR(status.st_mode)) {
    FileDescriptor opened(::openat(folder, leaf.c_str(), O_RDONLY | O_DIRECTORY | without_links));
    if (!opened.is_open()) return lost("open", path, errno);
    const Result<FileState> state = state_of(opened, path);
    if (!state) return state.error();
    walked.entry.kind = TreeEntryKind::folder;
    walked.state = *state;
    if (const Result<void> noted = note(std::move(walked)); !noted) return noted;
    return visit_folder(std::move(opened), name, level + 1);
  }
  if (S_ISLNK(status.st_mode)) {
    const Result<std::string> target = link_target(folder, leaf, name);
    if (!target) return target.error();
    walked.entry.kind = TreeEntryKind::link;
    walked.entry.sha256 = sha256(*target);
    return note(std::move(walked));
  }
  if (!S_ISREG(status.st_mode))
    return bad_entry(path, std::string("is ") + kind_of_mode(status.st_mode));
  walked.entry.executable = (status.st_mode & S_IXUSR) != 0;
  walked.entry.bytes = static_cast<std::uint64_t>(status.st_size);
  walked.state = state_of(status);
  return note(std::move(walked));
}

Result<void> TreeWalk::visit_folder(FileDescriptor folder, const std::string& name,
                                    std::uint32_t level) {
  const OpenFolder listing(::fdopendir(folder.get()), ::closedir);
  if (listing == nullptr) return system_error("read", path_of(name), errno);
  const int fd = folder.release();  // the listing closes it
  std::vector<std::string> leaves;
  while (true) {
    errno = 0;
    const dirent* const entry = ::readdir(listing.get());
    if (entry == nullptr && errno != 0) return system_error("read", path_of(name), errno);
    if (entry == nullptr) break;
    const std::string_view leaf = entry->d_name;
    if (leaf == "." || leaf == "..") continue;
    if (found_.size() + leaves.size() >= limits_.entries) {
      return too_large(path_of(name),
                       "there are more than " + std::to_string(limits_.entries) + " outputs");
    }
    leaves.emplace_back(leaf);
  }
  for (const std::string& leaf : leaves) {
    const Result<void> visited = visit(fd, leaf, name.empty() ? leaf : name + "/" + leaf, level);
    if (!visited) return visited;
  }
  return {};
}

Result<std::string> TreeWalk::link_target(int folder, const std::string& leaf,
                                          const std::string& name) const {
  std::array<char, most_target_bytes> buffer{};
  const ssize_t count = ::readlinkat(folder, leaf.c_str(), buffer.data(), buffer.size());
  if (count < 0) return lost("read", path_of(name), errno);
  std::string target(buffer.data(), static_cast<std::size_t>(count));
  const std::string problem = link_problem(*paths_, name, target);
  if (problem.empty()) return target;
  return bad_entry(path_of(name), "is a link to " + in_quotes(target) + ", which " + problem);
}

Result<FileDescriptor> TreeWalk::open_file(const WalkedEntry& walked) const {
  const std::string& name = walked.entry.name;
  const Result<FileDescriptor> folder = open_folder_of(name);
  if (!folder) return folder.error();
  const std::string leaf = name.substr(name.rfind('/') + 1);  // whole, if there is no slash
  // A pipe that took its place must not make us wait.
  FileDescriptor file(
      ::openat(folder->get(), leaf.c_str(), O_RDONLY | O_NONBLOCK | O_NOCTTY | without_links));
  if (!file.is_open()) return lost("open", path_of(name), errno);
  const Result<FileState> state = state_of(file, path_of(name));
  if (!state) return state.error();
  if (!(*state == walked.state)) return changed_meanwhile(path_of(name));
  return file;
}

Result<void> TreeWalk::check_folder(const WalkedEntry& walked) const {
  const std::string path = path_of(walked.entry.name);
  const Result<FileDescriptor> folder = open_folder_of(walked.entry.name + "/.");
  if (!folder) return folder.error();
  const Result<FileState> state = state_of(*folder, path);
  if (!state) return state.error();
  if (!(*state == walked.state)) return changed_meanwhile(path);
  return {};
}

}  // namespace nexa::base
