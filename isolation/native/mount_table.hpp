#pragma once

#include <string>
#include <vector>

#include "base/os/posix_file.hpp"

namespace nexa::isolation::native {

/// A line of /proc/PID/mountinfo.
struct MountEntry {
  std::string id;
  std::string device;
  std::string root;  ///< what is mounted, as a path within its file system
  std::string point;
  std::string options;  ///< each between commas
  std::string type{};
  bool is_cgroup = false;
  bool receives_mounts = false;  ///< it is shared, or the slave of another mount
  std::string source{};

  [[nodiscard]] bool is_read_only() const { return options.starts_with(",ro,"); }
};

/// `process` is a name in /proc. Empty if its table cannot be read.
std::vector<MountEntry> read_mount_table(const std::string& process);
/// From an open mountinfo file, which outlasts its process.
std::vector<MountEntry> read_mount_table(const base::FileDescriptor& file);

/// The mount points of autofs.
std::vector<std::string> automount_points(const std::string& process);

/// Whether a path lies on a disk of this node, and the job's `directory` does not. No other node
/// would find a stage there, nor a result in a cache.
bool is_on_own_disk(const std::string& path, const std::string& directory);

}  // namespace nexa::isolation::native
