#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/os/posix_file.hpp"
#include "base/tree/file_digest.hpp"
#include "base/tree/output_tree.hpp"
#include "core/result.hpp"

namespace nexa::base {

/// Paths below a folder: `out/a`, or the empty one for the folder itself.
using TreePaths = std::set<std::string, std::less<>>;

/// The paths as they are compared: without `.`, doubled or trailing slashes. Errors:
/// `invalid_argument` for one that is absolute, empty, goes up, or whose name no entry may have.
core::Result<TreePaths> normal_tree_paths(const std::vector<std::string>& paths);

/// Whether one of the paths is `name` or a folder above it.
bool is_at_or_below(const TreePaths& paths, std::string_view name);

/// Why nothing in a tree may have a name; empty if it may.
std::string name_problem(std::string_view name);

/// Why a link called `name` may not lead to `target`; empty if it may. It may go up, but not out of
/// the folder, and then down to something at or below the paths. Since it may not go up again after
/// it went down, where it leads does not depend on what other links are on its way.
std::string link_problem(const TreePaths& paths, std::string_view name, std::string_view target);

/// An entry without the digest of its file, and what the file was when the walk came by.
struct WalkedEntry {
  TreeEntry entry;
  FileState state;
};

/// What is below a folder, looked up from the open folder one part after another, so that no
/// link is followed, whoever puts one there meanwhile.
class TreeWalk {
 public:
  /// Errors: `not_found`, `io`.
  static core::Result<TreeWalk> open(const std::string& folder, const TreeLimits& limits);

  /// Entries of the paths, in no order; links are hashed. Errors as of `hash_tree`.
  core::Result<std::vector<WalkedEntry>> walk(const TreePaths& paths);

  /// Opens a file that the walk found. Errors: `conflict` if it is another one now, or none; `io`.
  [[nodiscard]] core::Result<FileDescriptor> open_file(const WalkedEntry& walked) const;

  /// Whether nothing was put into a folder, or taken away, since the walk came by. Errors:
  /// `conflict`, `io`.
  [[nodiscard]] core::Result<void> check_folder(const WalkedEntry& walked) const;

  /// The path of an entry, for messages.
  [[nodiscard]] std::string path_of(std::string_view name) const;

 private:
  TreeWalk(std::string folder, FileDescriptor root, const TreeLimits& limits)
      : folder_(std::move(folder)), root_(std::move(root)), limits_(limits) {}

  [[nodiscard]] core::Result<FileDescriptor> open_folder_of(std::string_view name) const;
  core::Result<void> visit_path(const std::string& path);
  core::Result<void> visit(int folder, const std::string& leaf, const std::string& name,
                           std::uint32_t level);
  core::Result<void> visit_folder(FileDescriptor folder, const std::string& name,
                                  std::uint32_t level);
  core::Result<std::string> link_target(int folder, const std::string& leaf,
                                        const std::string& name) const;
  core::Result<void> note(WalkedEntry walked);

  std::string folder_;
  FileDescriptor root_;
  TreeLimits limits_;
  const TreePaths* paths_ = nullptr;  ///< of the walk that is going on
  std::vector<WalkedEntry> found_;
  std::uint64_t bytes_ = 0;
};

}  // namespace nexa::base
