#pragma once

#include <string>
#include <vector>

namespace nexa::formats {

/// The device files below `folder`, which is `/dev`, by which programs compute on the GPUs of this
/// machine; sorted, and none where there are no GPUs. They are those that the makers name for
/// containers: `nvidia*` and `nvidia-caps/*` for NVIDIA; `kfd` and `dri/renderD*` for AMD, of which
/// Intel needs the latter.
std::vector<std::string> gpu_device_files(const std::string& folder = "/dev");

}  // namespace nexa::formats
