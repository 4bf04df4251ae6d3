#pragma once

#include <array>

namespace nexa::core {

/// Variables by which a scheduler tells a program which of a machine's GPUs are its own, as the
/// libraries of NVIDIA (CUDA), AMD (ROCm, HIP) and Intel (oneAPI Level Zero) read them. Slurm sets
/// them for each step that has GPUs (`gres.conf`, `Flags`).
inline constexpr std::array gpu_variables{"CUDA_VISIBLE_DEVICES", "ROCR_VISIBLE_DEVICES",
                                          "GPU_DEVICE_ORDINAL", "ZE_AFFINITY_MASK"};

}  // namespace nexa::core
