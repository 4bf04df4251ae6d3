#include "isolation/native/mount_table.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <filesystem>
#include <sstream>

namespace nexa::isolation::native {
namespace {

std::string without_octal_escapes(const std::string& field) {
  std::string text;
  for (std::size_t i = 0; i < field.size(); ++i) {
    int code = static_cast<unsigned char>(field[i]);
    if (code == '\\' && i + 3 < field.size()) {
      std::from_chars(&field[i + 1], &field[i + 1] + 3, code, 8);
      i += 3;
    }
    text += static_cast<char>(code);
  }
  return text;
}

}  // namespace

std::vector<MountEntry> read_mount_table(const std::string& process) {
  const std::string path = "/proc/" + process + "/mountinfo";
  return read_mount_table(base::FileDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC)));
}

std::vector<MountEntry> read_mount_table(const base::FileDescriptor& file) {
  std::stringstream table;
  std::array<char, 4096> chunk{};
  ::lseek(file.get(), 0, SEEK_SET);
  for (ssize_t got = 0; (got = ::read(file.get(), chunk.data(), chunk.size())) > 0;)
    table.write(chunk.data(), got);
  std::vector<MountEntry> mounts;
  for (std::string line; std::getline(table, line);) {
    MountEntry& mount = mounts.emplace_back();
    std::string parent;
    std::istringstream fields(line);
    fields >> mount.id >> parent >> mount.device >> mount.root >> mount.point >> mount.options;
    mount.root = without_octal_escapes(mount.root);
    mount.point = without_octal_escapes(mount.point);
    mount.options = ',' + mount.options + ',';
    for (std::string tag; fields >> tag && tag != "-";) {
      mount.receives_mounts =
          mount.receives_mounts || tag.starts_with("shared:") || tag.starts_with("master:");
    }
    fields >> mount.type >> mount.source;
    // NFS always shows the root `/`, and appends the path to the source.
    if (const std::size_t colon = mount.source.find(":/");
        mount.type.starts_with("nfs") && colon != std::string::npos) {
      mount.root =
          std::filesystem::path(without_octal_escapes(mount.source.substr(colon + 1)) + "/any")
              .lexically_normal()
              .parent_path();
    }
    mount.is_cgroup = mount.type.starts_with("cgroup");
  }
  return mounts;
}

std::vector<std::string> automount_points(const std::string& process) {
  std::vector<std::string> points;
  for (const MountEntry& mount : read_mount_table(process)) {
    // systemd automounts /proc/sys/fs/binfmt_misc on every machine.
    if (mount.type == "autofs" && !mount.point.starts_with("/proc/")) points.push_back(mount.point);
  }
  return points;
}

bool is_on_own_disk(const std::string& path, const std::string& directory) {
  struct stat own {};
  struct stat other {};
  if (::stat(path.c_str(), &own) != 0 || ::stat(directory.c_str(), &other) != 0) return false;
  const std::string device = "/sys/dev/block/" + std::to_string(major(own.st_dev)) + ':' +
                             std::to_string(minor(own.st_dev));
  // File systems of a network have no block device.
  return own.st_dev != other.st_dev && ::access(device.c_str(), F_OK) == 0;
}

}  // namespace nexa::isolation::native
