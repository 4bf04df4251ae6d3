#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/os/posix_file.hpp"
#include "core/result.hpp"
#include "protocol/replica_task.hpp"
#include "worker/cancellation.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::worker {

/// The GPUs of one replica. No other replica on this machine gets them while this exists.
struct GpuAssignment {
  std::vector<std::string> devices;
  std::vector<std::pair<std::string, std::string>> environment;
  std::vector<base::FileDescriptor> locks;
};

/// Chooses GPUs that no other replica of the job has used, and waits until they are free. If one of
/// `core::gpu_variables` is set, it chooses among those. Slurm's choice is passed on unchanged.
///
/// Errors: `unsupported` if the machine has too few, or the job could not use them; `conflict` if
/// it is cancelled; `io`.
core::Result<GpuAssignment> assign_gpus(const protocol::ReplicaTask& task,
                                        const ReplicaFolder& folder,
                                        const Cancellation& cancellation);

}  // namespace nexa::worker
