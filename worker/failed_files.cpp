#include "worker/failed_files.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <system_error>
#include <tuple>
#include <vector>

#include "base/tree/tree_copy.hpp"
#include "formats/job/output_patterns.hpp"
#include "formats/job/rules.hpp"
#include "worker/output_paths.hpp"

namespace nexa::worker {
namespace {

constexpr std::uint64_t most_undeclared_bytes = std::uint64_t{16} << 20;
constexpr std::size_t most_undeclared_files = 1000;
constexpr int deepest_kept_file = 32;

struct LeftFile {
  bool is_undeclared = false;
  std::uint64_t bytes = 0;
  std::string name;
};

/// In the order in which they are worth keeping.
std::vector<LeftFile> files_left_in(const std::string& work, const protocol::ReplicaTask& task) {
  namespace fs = std::filesystem;
  const std::vector<core::JobOutput> outputs = declared_outputs(task);
  std::vector<LeftFile> files;
  std::error_code error;
  fs::recursive_directory_iterator at(work, fs::directory_options::skip_permission_denied, error);
  for (; !error && at != fs::recursive_directory_iterator(); at.increment(error)) {
    if (at.depth() == deepest_kept_file) at.disable_recursion_pending();
    std::error_code ignored;
    const std::string name = at->path().lexically_relative(work).string();
    if (!fs::is_regular_file(at->symlink_status(ignored)) || formats::job::path_problem(name)) {
      continue;
    }
    const bool is_declared = formats::job::output_for(outputs, name).has_value();
    // The working directory is also $HOME, where libraries keep their caches.
    if (!is_declared && name.starts_with('.')) continue;
    files.push_back({!is_declared, at->file_size(ignored), name});
  }
  std::sort(files.begin(), files.end(), [](const LeftFile& a, const LeftFile& b) {
    return std::tie(a.is_undeclared, a.bytes, a.name) < std::tie(b.is_undeclared, b.bytes, b.name);
  });
  return files;
}

}  // namespace

void keep_failed_files(const protocol::ReplicaTask& task, const std::string& work,
                       const std::string& kept) {
  std::vector<std::string> names;
  std::uint64_t room = task.limits.disk_bytes;
  std::size_t undeclared = 0;
  for (const LeftFile& file : files_left_in(work, task)) {
    if (file.is_undeclared && undeclared++ == 0) room = std::min(room, most_undeclared_bytes);
    if (file.bytes > room || undeclared > most_undeclared_files) continue;
    room -= file.bytes;
    names.push_back(file.name);
  }
  std::error_code ignored;
  std::filesystem::remove_all(kept, ignored);
  if (names.empty()) return;
  std::sort(names.begin(), names.end());
  const base::TreeCopyLimits limits{.bytes = task.limits.disk_bytes, .entries = task.limits.files};
  if (!base::copy_tree(work, kept, names, limits)) std::filesystem::remove_all(kept, ignored);
}

}  // namespace nexa::worker
