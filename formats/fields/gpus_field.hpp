#pragma once

#include <cstdint>
#include <string>

#include "base/yaml/codec.hpp"

namespace nexa::formats {

inline constexpr std::uint64_t most_gpu_memory_kib = std::uint64_t{1} << 34;  // 16 TiB

/// `gpus` of a group of nodes.
struct GpusOfNode {
  std::string type;
  std::uint32_t count = 0;       ///< per node
  std::uint64_t memory_kib = 0;  ///< of each; zero: unknown
};

/// Only nexad's jobs ask for GPU memory, so only the cluster file has that key.
base::Codec<GpusOfNode> gpus_codec(bool with_memory = false);

}  // namespace nexa::formats
