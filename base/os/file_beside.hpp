#pragma once

#include <filesystem>
#include <string>

namespace nexa::base {

/// The path of a file that `file` names: names in a file count from its folder.
inline std::string file_beside(const std::string& file, const std::string& name) {
  return (std::filesystem::path(file).parent_path() / name).lexically_normal().string();
}

}  // namespace nexa::base
