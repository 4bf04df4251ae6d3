#include "formats/fields/gpus_field.hpp"

#include "base/yaml/table.hpp"
#include "formats/fields/platform_limits.hpp"

namespace nexa::formats {

base::Codec<GpusOfNode> gpus_codec(bool with_memory) {
  base::Table<GpusOfNode> table("a mapping with the type and count of GPUs");
  table.required("type", &GpusOfNode::type, base::name(), "GPU model, such as a100")
      .required("count", &GpusOfNode::count,
                base::as<std::uint32_t>(base::integer({1, PlatformLimits::gpus_per_node})),
                "GPUs per node");
  if (with_memory) {
    table.optional("memory", &GpusOfNode::memory_kib, base::memory_kib({0, most_gpu_memory_kib}),
                   "memory of each GPU; without it, jobs that set gpu_memory avoid these nodes");
  }
  return table.codec();
}

}  // namespace nexa::formats
