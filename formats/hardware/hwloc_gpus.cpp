#include <fmt/format.h>
#include <hwloc.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "formats/hardware/gpu_ids.hpp"
#include "formats/hardware/hwloc_devices.hpp"
#include "formats/hardware/hwloc_pci.hpp"
#include "formats/hardware/hwloc_topology.hpp"

namespace nexa::formats {

namespace {

/// The libraries that hwloc asks for GPUs. Where several know the same GPU, the first of this list
/// names it.
constexpr std::array<std::string_view, 6> backends{"NVML",      "CUDA",   "RSMI",
                                                   "LevelZero", "OpenCL", "GL"};

std::size_t rank(std::string_view backend) {
  return static_cast<std::size_t>(std::find(backends.begin(), backends.end(), backend) -
                                  backends.begin());
}

std::optional<std::uint64_t> number_info(const hwloc_obj& object, const char* name) {
  const std::string text = info_value(object, name);
  std::uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc{} || end == text.data()) return std::nullopt;
  return value;
}

/// All of these attributes are in KiB.
std::optional<std::uint64_t> gpu_memory(const hwloc_obj& device) {
  for (const char* name : {"CUDAGlobalMemorySize", "RSMIVRAMSize", "LevelZeroHBMSize",
                           "LevelZeroDDRSize", "LevelZeroMemorySize", "OpenCLGlobalMemorySize"}) {
    if (const auto size = number_info(device, name)) return size;
  }
  return std::nullopt;
}

/// Older exports name the library in an info attribute only.
std::string backend_of(const hwloc_obj& device) {
  if (device.subtype != nullptr && rank(device.subtype) < backends.size()) return device.subtype;
  return info_value(device, "Backend");
}

bool is_gpu(const hwloc_obj& device) {
  const unsigned type = raw_value(device.attr->osdev.type);
  if (type != HWLOC_OBJ_OSDEV_GPU && type != HWLOC_OBJ_OSDEV_COPROC) return false;
  const std::string backend = backend_of(device);
  if (rank(backend) == backends.size()) return false;
  // An OpenCL platform may well run on the processor.
  const std::string opencl_type = info_value(device, "OpenCLDeviceType");
  return backend != "OpenCL" || opencl_type.empty() || opencl_type == "GPU";
}

tier::Gpu read_gpu(const hwloc_obj& device) {
  tier::Gpu gpu;
  gpu.backend = backend_of(device);
  gpu.vendor = info_value(device, "GPUVendor");
  for (const char* name : {"GPUModel", "LevelZeroModel", "LevelZeroBrand"}) {
    if (gpu.model.empty()) gpu.model = info_value(device, name);
  }
  gpu.memory_kib = gpu_memory(device);
  return gpu;
}

/// Joins what two libraries say of one GPU.
tier::Gpu merged(tier::Gpu a, tier::Gpu b) {
  if (rank(b.backend) < rank(a.backend)) std::swap(a, b);
  if (a.vendor.empty()) a.vendor = b.vendor;
  if (a.model.empty()) a.model = b.model;
  if (!a.memory_kib) a.memory_kib = b.memory_kib;
  return a;
}

/// Display controllers of any kind, and the accelerators of the two makers who give their
/// largest GPUs that class (AMD Instinct MI300, for one).
bool is_display_class(const hwloc_obj& pci) {
  constexpr unsigned amd = 0x1002;
  constexpr unsigned nvidia = 0x10de;
  const unsigned base_class = pci.attr->pcidev.class_id >> 8;
  const unsigned vendor = pci.attr->pcidev.vendor_id;
  return base_class == 0x03 || (base_class == 0x12 && (vendor == amd || vendor == nvidia));
}

using GpusByAddress = std::map<std::string, tier::Gpu>;

/// A library that reports GPUs without their PCI function cannot be matched with another one, so
/// only the first of them is believed.
std::vector<tier::Gpu> without_address(const std::vector<tier::Gpu>& loose) {
  std::vector<tier::Gpu> kept;
  for (const std::string_view backend : backends) {
    std::copy_if(loose.begin(), loose.end(), std::back_inserter(kept),
                 [backend](const tier::Gpu& gpu) { return gpu.backend == backend; });
    if (!kept.empty()) break;
  }
  return kept;
}

/// What drivers call a card that they do not know, and what OpenCL calls AMD's.
bool is_generic_name(std::string_view name) {
  return name.empty() || name == "Unknown" || name == "unknown" || name.starts_with("0x") ||
         name.starts_with("gfx") || name.ends_with("Radeon Graphics") ||
         name.ends_with("Graphics Device") || name.find("Graphics [0x") != std::string_view::npos;
}

/// The PCI ID list puts the product's name in brackets, after that of the chip.
bool names_product(std::string_view name) {
  return name.find('[') != std::string_view::npos && !name.ends_with("Graphics]");
}

std::string name_by_pci(const hwloc_obj& pci, const KnownGpu& known, const std::string& listed) {
  if (names_product(info_value(pci, "PCIDevice"))) return listed;
  const bool is_better = known.is_exact || (!known.name.empty() && !names_product(listed));
  return is_better ? std::string(known.name) : listed;
}

void name_after_pci(tier::Gpu& gpu, const hwloc_obj& pci, std::string_view pci_ids) {
  const auto& ids = pci.attr->pcidev;
  gpu.pci_address = pci_address(pci);
  gpu.pci_id = fmt::format("{:04x}:{:04x}", ids.vendor_id, ids.device_id);
  const KnownGpu known = known_gpu(ids.vendor_id, ids.device_id);
  gpu.form = known.form;
  if (ids.class_id >> 8 == 0x12) gpu.form = tier::GpuForm::card;
  const bool is_intel_igpu = gpu.pci_id.starts_with("8086") && gpu.pci_address == "0000:00:02.0";
  if (is_intel_igpu && gpu.form != tier::GpuForm::card) gpu.form = tier::GpuForm::integrated;
  const PciName listed = pci_name_of(pci, pci_ids);
  if (gpu.vendor.empty()) gpu.vendor = listed.vendor;
  if (!is_generic_name(gpu.model)) return;
  const std::string name = name_by_pci(pci, known, listed.device);
  if (name == gpu.pci_id && !gpu.model.empty()) return;
  gpu.has_generic_driver_name = !gpu.model.empty() && gpu.backend != "OpenCL";
  gpu.model = name;
}

/// Replaces each GPU by what its driver reports at that address, and adds the drivers' other GPUs.
std::vector<tier::Gpu> with_drivers(const GpusByAddress& found,
                                    const std::vector<tier::Gpu>& from_drivers) {
  std::vector<tier::Gpu> gpus;
  for (const auto& [address, gpu] : found) {
    const std::size_t before = gpus.size();
    for (const tier::Gpu& reported : from_drivers) {
      if (reported.pci_address != address) continue;
      tier::Gpu& part = gpus.emplace_back(gpu);
      part.mig_profile = reported.mig_profile;
      if (reported.memory_kib) part.memory_kib = reported.memory_kib;
    }
    if (gpus.size() == before) gpus.push_back(gpu);
  }
  std::copy_if(from_drivers.begin(), from_drivers.end(), std::back_inserter(gpus),
               [&](const tier::Gpu& gpu) { return !found.contains(gpu.pci_address); });
  return gpus;
}

}  // namespace

std::vector<tier::Gpu> find_gpus(hwloc_topology* topology, std::string_view pci_ids,
                                 const std::vector<tier::Gpu>& from_drivers) {
  GpusByAddress found;
  std::vector<tier::Gpu> loose;
  for (hwloc_obj_t device = hwloc_get_next_osdev(topology, nullptr); device != nullptr;
       device = hwloc_get_next_osdev(topology, device)) {
    const bool is_tile = device->parent != nullptr && device->parent->type == HWLOC_OBJ_OS_DEVICE;
    if (!is_gpu(*device) || is_tile) continue;
    const hwloc_obj* pci = pci_parent(*device);
    if (pci == nullptr) {
      loose.push_back(read_gpu(*device));
      continue;
    }
    const auto [entry, is_new] = found.try_emplace(pci_address(*pci), read_gpu(*device));
    if (!is_new) entry->second = merged(entry->second, read_gpu(*device));
  }
  for (hwloc_obj_t pci = hwloc_get_next_pcidev(topology, nullptr); pci != nullptr;
       pci = hwloc_get_next_pcidev(topology, pci)) {
    const std::string address = pci_address(*pci);
    for (const tier::Gpu& reported : from_drivers) {
      if (reported.pci_address != address) continue;
      const auto [entry, is_new] = found.try_emplace(address, reported);
      if (!is_new) entry->second = merged(reported, entry->second);
    }
    if (is_display_class(*pci)) found.try_emplace(address, tier::Gpu{{}, {}, "PCI", {}, {}});
    if (const auto entry = found.find(address); entry != found.end()) {
      name_after_pci(entry->second, *pci, pci_ids);
    }
  }
  const bool any_reported = std::any_of(
      found.begin(), found.end(), [](const auto& entry) { return entry.second.backend != "PCI"; });
  // Display controllers that no library reported are the same GPUs as those without an address.
  if (!loose.empty() && !any_reported && from_drivers.empty()) return without_address(loose);
  return with_drivers(found, from_drivers);
}

}  // namespace nexa::formats
