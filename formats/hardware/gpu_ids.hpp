#pragma once

#include <cstdint>
#include <string_view>

#include "tier/profile.hpp"

namespace nexa::formats {

struct KnownGpu {
  std::string_view name;  ///< empty if the ID is unknown
  bool is_exact = false;  ///< otherwise `name` is that of a product family
  tier::GpuForm form = tier::GpuForm::unknown;
};

/// Looks a PCI ID up in the built-in table. It lists data-centre GPUs and the most common consumer
/// cards by model, and the others by family.
KnownGpu known_gpu(std::uint16_t vendor, std::uint16_t device);

}  // namespace nexa::formats
