#pragma once

#include <string>
#include <vector>

#include "tier/profile.hpp"

namespace nexa::formats {

/// The GPUs that NVML and ROCm SMI report, with one entry per MIG instance. Each library is loaded
/// at run time, and skipped if it is missing or finds no driver.
std::vector<tier::Gpu> gpus_from_libraries();

/// The GPUs in `proc`/driver/nvidia/gpus, which has no memory sizes.
std::vector<tier::Gpu> gpus_from_proc(const std::string& proc = "/proc");

}  // namespace nexa::formats
