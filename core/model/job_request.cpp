#include "core/model/job_request.hpp"

namespace nexa::core {

Request request_of(const JobDescription& job) {
  Request request;
  // What a replica keeps in its working folder lies in memory.
  request.per_slot = {.cores = job.resources.cores,
                      .gpus = job.resources.gpus,
                      .memory_kib = job.resources.memory_kib + job.resources.disk_kib};
  request.gpu_memory_mib = static_cast<std::uint32_t>((job.resources.gpu_memory_kib + 1023) / 1024);
  if (!job.is_native()) return request;
  request.per_slot.memory_kib = job.resources.memory_kib;
  request.slots = job.resources.task_count();
  return request;
}

}  // namespace nexa::core
