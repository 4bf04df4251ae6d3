#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/model/cluster_setup.hpp"
#include "core/result.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::worker {

/// How the virtual node of a task misbehaves with this replica: `none` where the draw of its
/// probability says so. The draw depends on job, replica and node; for those who collude on job and
/// group, since they do it together.
core::VirtualFault fault_of(const protocol::ReplicaTask& task);

/// Whether a node that flips bits does so in this round of a sweep, on the calling thread's core.
bool flips_in_round(const protocol::ReplicaTask& task, std::uint64_t round);

/// Changes a result as a node that lies, flips or colludes does: up to eight bytes in the middle of
/// the first file below `folder` (by name, of those that are not empty) that one of `paths` is or
/// holds. Where all are empty, the first one gets eight bytes. Who lies makes the same of the same
/// file each time and another one than other nodes; those of one group that colludes make the same.
/// A flip is of one bit, another one in each replica. A result without files stays as it is, since
/// there is nothing that could be wrong. Errors: `io`.
core::Result<void> falsify(const protocol::ReplicaTask& task, core::VirtualFault fault,
                           const std::string& folder, const std::vector<std::string>& paths);

/// What another replica has handed in.
struct OthersResult {
  std::string commit;
  std::string reveal;
};

/// The files of another replica's folder, as they are; nothing as long as they are not there.
std::optional<OthersResult> result_of_other(const std::string& folder);

/// Whether the replica of that folder has failed, or was killed before it could hand in anything.
bool has_no_result(const std::string& folder);

}  // namespace nexa::worker
