#include "isolation/native/mount_table.hpp"

#include <charconv>
#include <fstream>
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
  std::vector<MountEntry> mounts;
  std::ifstream table("/proc/" + process + "/mountinfo");
  for (std::string line; std::getline(table, line);) {
    MountEntry& mount = mounts.emplace_back();
    std::string parent;
    std::istringstream fields(line);
    fields >> mount.id >> parent >> mount.device >> mount.root >> mount.point >> mount.options;
    mount.root = without_octal_escapes(mount.root);
    mount.point = without_octal_escapes(mount.point);
    mount.options = ',' + mount.options + ',';
    mount.is_cgroup = line.find(" - cgroup") != std::string::npos;
  }
  return mounts;
}

}  // namespace nexa::isolation::native
