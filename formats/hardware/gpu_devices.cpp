#include "formats/hardware/gpu_devices.hpp"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <system_error>

namespace nexa::formats {

std::vector<std::string> gpu_device_files(const std::string& folder) {
  std::vector<std::string> files;
  const auto add = [&](const std::string& place, auto is_wanted) {
    std::error_code error;
    std::filesystem::directory_iterator at(folder + place, error);
    for (; !error && at != std::filesystem::directory_iterator(); at.increment(error)) {
      std::error_code ignored;
      const bool is_folder = at->is_directory(ignored);
      const std::string name = at->path().filename().string();
      if (!is_folder && is_wanted(std::string_view(name))) files.push_back(at->path().string());
    }
  };
  add("", [](std::string_view name) { return name.starts_with("nvidia") || name == "kfd"; });
  add("/nvidia-caps", [](std::string_view) { return true; });
  add("/dri", [](std::string_view name) { return name.starts_with("renderD"); });
  std::sort(files.begin(), files.end());
  return files;
}

}  // namespace nexa::formats
