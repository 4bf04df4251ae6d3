#include "formats/hardware/gpu_drivers.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "formats/hardware/hwloc_devices.hpp"
#include "formats/hardware/hwloc_topology.hpp"
#include "tests/base/scratch.hpp"
#include "tests/paths.hpp"

namespace nexa::formats::gpu_drivers_test {
namespace {

TEST(GpuDrivers, ProcNamesEachGpuByItsAddress) {
  const base::testing::Scratch scratch;
  const std::string gpu = scratch.file("driver/nvidia/gpus/0000:17:00.0");
  std::filesystem::create_directories(gpu);
  std::ofstream(gpu + "/information") << "Model: \t\t NVIDIA H200\nIRQ:   \t\t 18\n";
  const std::vector<tier::Gpu> expected{{"NVIDIA", "NVIDIA H200", "proc", "0000:17:00.0", {}}};
  EXPECT_EQ(gpus_from_proc(scratch.path()), expected);
  EXPECT_TRUE(gpus_from_proc(scratch.file("nothing")).empty());
}

TEST(GpuDrivers, MigInstancesReplaceTheirGpuInTheTopology) {
  const Topology topology = parse_hwloc_xml(
      *read_hwloc_xml(test_paths::source_dir() + "/tests/data/hwloc/a100_node.xml"));
  const std::vector<tier::Gpu> plain = find_gpus(topology.get(), "", {});
  const auto a100 = std::find_if(plain.begin(), plain.end(),
                                 [](const tier::Gpu& gpu) { return gpu.pci_id == "10de:20b0"; });
  ASSERT_NE(a100, plain.end());
  const tier::Gpu part{"NVIDIA", "NVIDIA A100-SXM4-40GB", "NVML", a100->pci_address, 5 << 20, "",
                       "1g.5gb"};

  const std::vector<tier::Gpu> gpus = find_gpus(topology.get(), "", {part, part, part});

  EXPECT_EQ(gpus.size(), plain.size() + 2);
  tier::Gpu expected = part;
  expected.pci_id = "10de:20b0";
  expected.form = tier::GpuForm::card;
  EXPECT_EQ(std::count(gpus.begin(), gpus.end(), expected), 3);
}

}  // namespace
}  // namespace nexa::formats::gpu_drivers_test
