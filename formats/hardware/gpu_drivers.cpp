#include "formats/hardware/gpu_drivers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <initializer_list>
#include <optional>
#include <system_error>

#include "base/os/shared_library.hpp"

namespace nexa::formats {
namespace {

using GpuNameBuffer = std::array<char, 256>;

std::optional<base::SharedLibrary> first_library(std::initializer_list<const char*> files) {
  for (const char* const file : files) {
    if (const auto library = base::SharedLibrary::load(file, "")) return *library;
  }
  return std::nullopt;
}

std::string bus_address(std::uint64_t domain, std::uint64_t bus, std::uint64_t device) {
  return fmt::format("{:04x}:{:02x}:{:02x}.0", domain, bus, device);
}

/// The part of NVIDIA's management library that is used. Each function returns 0 on success.
class Nvml {
 public:
  bool bind(const base::SharedLibrary& library) {
    has_mig_ = library.find("nvmlDeviceGetMaxMigDeviceCount", mig_count_) &&
               library.find("nvmlDeviceGetMigDeviceHandleByIndex", mig_handle_);
    return library.find("nvmlInit_v2", init_) && library.find("nvmlShutdown", shut_down_) &&
           library.find("nvmlDeviceGetCount_v2", count_) &&
           library.find("nvmlDeviceGetHandleByIndex_v2", handle_) &&
           library.find("nvmlDeviceGetName", name_) &&
           library.find("nvmlDeviceGetMemoryInfo", memory_) &&
           library.find("nvmlDeviceGetPciInfo_v3", pci_);
  }

  void append_gpus(std::vector<tier::Gpu>& gpus) const {
    if (init_() != 0) return;
    unsigned count = 0;
    if (count_(&count) != 0) count = 0;
    for (unsigned index = 0; index < count; ++index) {
      Device device = nullptr;
      if (handle_(index, &device) == 0) append_gpu(device, gpus);
    }
    shut_down_();
  }

 private:
  using Device = void*;
  struct Memory {
    unsigned long long total, free, used;
  };
  struct Pci {
    std::array<char, 16> short_address;
    unsigned domain, bus, device, device_id, subsystem_id;
    std::array<char, 32> address;
  };

  [[nodiscard]] std::string name_of(Device device) const {
    GpuNameBuffer name{};
    return name_(device, name.data(), name.size() - 1) == 0 ? name.data() : "";
  }

  [[nodiscard]] std::optional<std::uint64_t> memory_kib_of(Device device) const {
    Memory memory{};
    if (memory_(device, &memory) != 0) return std::nullopt;
    return memory.total / 1024;
  }

  void append_gpu(Device device, std::vector<tier::Gpu>& gpus) const {
    tier::Gpu gpu{"NVIDIA", name_of(device), "NVML", "", memory_kib_of(device)};
    if (Pci pci{}; pci_(device, &pci) == 0) {
      gpu.pci_address = bus_address(pci.domain, pci.bus, pci.device);
    }
    const std::size_t before = gpus.size();
    unsigned slots = 0;
    if (!has_mig_ || mig_count_(device, &slots) != 0) slots = 0;
    for (unsigned slot = 0; slot < slots; ++slot) {
      Device instance = nullptr;
      if (mig_handle_(device, slot, &instance) != 0) continue;
      const std::string name = name_of(instance);  // `NVIDIA A100-SXM4-40GB MIG 3g.20gb`
      tier::Gpu& part = gpus.emplace_back(gpu);
      part.mig_profile = name.substr(name.rfind(' ') + 1);
      part.memory_kib = memory_kib_of(instance);
    }
    if (gpus.size() == before) gpus.push_back(gpu);
  }

  int (*init_)() = nullptr;
  int (*shut_down_)() = nullptr;
  int (*count_)(unsigned*) = nullptr;
  int (*handle_)(unsigned, Device*) = nullptr;
  int (*name_)(Device, char*, unsigned) = nullptr;
  int (*memory_)(Device, Memory*) = nullptr;
  int (*pci_)(Device, Pci*) = nullptr;
  int (*mig_count_)(Device, unsigned*) = nullptr;
  int (*mig_handle_)(Device, unsigned, Device*) = nullptr;
  bool has_mig_ = false;
};

/// The same for AMD's library.
class RocmSmi {
 public:
  bool bind(const base::SharedLibrary& library) {
    return library.find("rsmi_init", init_) && library.find("rsmi_shut_down", shut_down_) &&
           library.find("rsmi_num_monitor_devices", count_) &&
           library.find("rsmi_dev_name_get", name_) &&
           library.find("rsmi_dev_memory_total_get", memory_) &&
           library.find("rsmi_dev_pci_id_get", pci_);
  }

  void append_gpus(std::vector<tier::Gpu>& gpus) const {
    constexpr int video_memory = 0;
    if (init_(0) != 0) return;
    std::uint32_t count = 0;
    if (count_(&count) != 0) count = 0;
    for (std::uint32_t index = 0; index < count; ++index) {
      tier::Gpu& gpu = gpus.emplace_back(tier::Gpu{"AMD", "", "RSMI", "", std::nullopt});
      if (GpuNameBuffer name{}; name_(index, name.data(), name.size() - 1) == 0) {
        gpu.model = name.data();
      }
      if (std::uint64_t bytes = 0; memory_(index, video_memory, &bytes) == 0) {
        gpu.memory_kib = bytes / 1024;
      }
      if (std::uint64_t id = 0; pci_(index, &id) == 0) {
        gpu.pci_address = bus_address(id >> 32U, id >> 8U & 0xffU, id >> 3U & 0x1fU);
      }
    }
    shut_down_();
  }

 private:
  int (*init_)(std::uint64_t) = nullptr;
  int (*shut_down_)() = nullptr;
  int (*count_)(std::uint32_t*) = nullptr;
  int (*name_)(std::uint32_t, char*, std::size_t) = nullptr;
  int (*memory_)(std::uint32_t, int, std::uint64_t*) = nullptr;
  int (*pci_)(std::uint32_t, std::uint64_t*) = nullptr;
};

}  // namespace

std::vector<tier::Gpu> gpus_from_libraries() {
  std::vector<tier::Gpu> gpus;
  const auto nvidia = first_library({"libnvidia-ml.so.1"});
  if (Nvml nvml; nvidia && nvml.bind(*nvidia)) nvml.append_gpus(gpus);
  const auto amd = first_library({"librocm_smi64.so", "librocm_smi64.so.1", "librocm_smi64.so.7",
                                  "librocm_smi64.so.5", "/opt/rocm/lib/librocm_smi64.so"});
  if (RocmSmi smi; amd && smi.bind(*amd)) smi.append_gpus(gpus);
  return gpus;
}

std::vector<tier::Gpu> gpus_from_proc(const std::string& proc) {
  namespace fs = std::filesystem;
  constexpr std::string_view key = "Model:";
  std::vector<tier::Gpu> gpus;
  std::error_code error;
  fs::directory_iterator at(proc + "/driver/nvidia/gpus", error);
  for (; !error && at != fs::directory_iterator(); at.increment(error)) {
    std::ifstream file(at->path() / "information");
    for (std::string line; std::getline(file, line);) {
      if (!line.starts_with(key)) continue;
      line.erase(0, line.find_first_not_of(" \t", key.size()));
      gpus.push_back({"NVIDIA", line, "proc", at->path().filename().string(), std::nullopt});
    }
  }
  std::sort(gpus.begin(), gpus.end(),
            [](const tier::Gpu& a, const tier::Gpu& b) { return a.pci_address < b.pci_address; });
  return gpus;
}

}  // namespace nexa::formats
