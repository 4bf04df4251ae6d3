#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

/// How the reason of every drain by nexad begins.
inline constexpr std::string_view drain_reason_prefix = "nexapod: ";

/// A node as Slurm reports it.
struct SlurmNode {
  std::string name;
  std::string state;   ///< as sinfo spells it: `idle`, `mixed`, `drained`, `down` …
  std::string reason;  ///< why it is drained or down
  std::vector<std::string> features;
  std::vector<std::string> partitions;
  bool has_gpus = false;
  bool has_memory = true;  ///< false: without RealMemory, it takes no job that requests memory

  [[nodiscard]] bool is_drained() const { return state.starts_with("drain"); }
  [[nodiscard]] bool is_drained_by_nexad() const {
    return is_drained() && reason.starts_with(drain_reason_prefix);
  }
  [[nodiscard]] bool is_out_of_service() const { return is_drained() || state == "down"; }
};

/// All nodes of the Slurm cluster, also those that the cluster file lacks. Empty until the gateway
/// has reported them.
struct SlurmNodes {
  std::map<std::string, SlurmNode> by_name;
  std::string default_partition;

  [[nodiscard]] const SlurmNode* find(const std::string& name) const;
};

/// Empty for a list that is not valid.
std::set<std::string> names_in(const std::string& host_list);

/// Where the replicas of a job are submitted; empty: Slurm's default partition.
std::string partition_of(const Cluster& cluster, const core::JobDescription& job);

/// See `Backend::fit`. Checks that the job's partition, constraint and exclusions leave enough
/// nodes. If those have too few owners, the replicas of a native job only get distinct nodes.
core::Result<void> fit_to_nodes(const Cluster& cluster, const SlurmNodes& nodes,
                                core::JobDescription& job);

}  // namespace nexa::daemon
