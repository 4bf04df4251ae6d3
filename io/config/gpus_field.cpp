#include "io/config/gpus_field.hpp"

#include "io/config/platform_file.hpp"
#include "io/yaml/table.hpp"

namespace nexa::io {

Codec<GpusOfNode> gpus_codec() {
  Table<GpusOfNode> table("a mapping with the type and count of GPUs");
  table.required("type", &GpusOfNode::type, name(), "GPU model, such as a100")
      .required("count", &GpusOfNode::count,
                as<std::uint32_t>(integer({1, PlatformLimits::gpus_per_node})), "GPUs per node");
  return table.codec();
}

}  // namespace nexa::io
