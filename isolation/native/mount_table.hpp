#pragma once

#include <string>
#include <vector>

namespace nexa::isolation::native {

/// A line of /proc/PID/mountinfo.
struct MountEntry {
  std::string id;
  std::string device;
  std::string root;  ///< what is mounted, as a path within its file system
  std::string point;
  std::string options;  ///< each between commas
  bool is_cgroup = false;
};

/// `process` is a name in /proc. Empty if its table cannot be read.
std::vector<MountEntry> read_mount_table(const std::string& process);

}  // namespace nexa::isolation::native
