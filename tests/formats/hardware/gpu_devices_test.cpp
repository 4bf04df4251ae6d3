#include "formats/hardware/gpu_devices.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "tests/base/scratch.hpp"

namespace nexa::formats::gpu_devices_test {
namespace {

TEST(GpuDevices, AreThoseThatProgramsComputeWith) {
  const base::testing::Scratch dev;
  for (const char* const folder : {"dri", "dri/by-path", "nvidia-caps", "nvidia-fs"}) {
    std::filesystem::create_directory(dev.file(folder));
  }
  const std::vector<std::string> wanted{"dri/renderD128", "kfd",     "nvidia-caps/nvidia-cap1",
                                        "nvidia-uvm",     "nvidia0", "nvidiactl"};
  for (const std::string& name : wanted) std::ofstream(dev.file(name)).flush();
  for (const char* const other : {"dri/card0", "null", "sda", "xnvidia0"}) {
    std::ofstream(dev.file(other)).flush();
  }
  std::vector<std::string> found = gpu_device_files(dev.path());
  for (std::string& path : found) path.erase(0, dev.path().size() + 1);
  EXPECT_EQ(found, wanted);
  EXPECT_TRUE(gpu_device_files(dev.file("none")).empty());
}

}  // namespace
}  // namespace nexa::formats::gpu_devices_test
