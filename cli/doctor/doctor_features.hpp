#pragma once

#include "cli/doctor/doctor_check.hpp"
#include "formats/config/cluster_file.hpp"

namespace nexa::cli {

/// Whether Slurm knows each node of the cluster's file by the features that say its tier, its
/// owner, and its site and rack where those are named. By these Slurm keeps replicas apart. To get
/// any, a node must also be in their partition.
Finding look_at_features(const formats::ClusterFile& cluster);

/// Whether Slurm has the cores, memory and GPUs that the cluster file gives each node.
Finding look_at_sizes(const formats::ClusterFile& cluster);

}  // namespace nexa::cli
