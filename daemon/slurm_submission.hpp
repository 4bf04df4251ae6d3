#pragma once

#include "daemon/cluster.hpp"
#include "daemon/slurm_gateway.hpp"

namespace nexa::daemon {

/// The job of Slurm that is to run a replica. Without `features` no node of the cluster takes it as
/// things stand. Costs a sort of the nodes.
SlurmSubmission submission_of(const Cluster& cluster, const JobRecord& job,
                              const QueuedReplica& replica);

}  // namespace nexa::daemon
