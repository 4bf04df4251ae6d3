#include "io/config/gpus_field.hpp"

#include "io/config/platform_file.hpp"
#include "io/yaml/table.hpp"

namespace nexa::io {

Codec<GpusOfNode> gpus_codec(bool with_memory) {
  Table<GpusOfNode> table("a mapping with the type and count of GPUs");
  table.required("type", &GpusOfNode::type, name(), "GPU model, such as a100")
      .required("count", &GpusOfNode::count,
                as<std::uint32_t>(integer({1, PlatformLimits::gpus_per_node})), "GPUs per node");
  if (with_memory) {
    table.optional("memory", &GpusOfNode::memory_kib, memory_kib({0, most_gpu_memory_kib}),
                   "memory of each GPU; without it, jobs that set gpu_memory avoid these nodes");
  }
  return table.codec();
}

}  // namespace nexa::io
