#pragma once

#include <cstdint>
#include <string>

#include "io/yaml/codec.hpp"

namespace nexa::io {

/// `gpus` of a group of nodes.
struct GpusOfNode {
  std::string type;
  std::uint32_t count = 0;  ///< per node
};

Codec<GpusOfNode> gpus_codec();

}  // namespace nexa::io
