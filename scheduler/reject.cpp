#include "scheduler/reject.hpp"

#include <array>

namespace nexa::scheduler {
namespace {

constexpr Wakes release = Wakes::replica_end | Wakes::node_change;
// The jobs in front, or the plan, may change by whatever happens.
constexpr Wakes anything = release | Wakes::queue_change | Wakes::time;

// In the order of the enumeration.
constexpr std::array<RejectInfo, reject_code_count> table{{
    {"none", "nothing blocks the job", false, Wakes::nothing},
    {"wrong_tier", "the job does not allow this tier", true, Wakes::node_change},
    {"wrong_gpu_type", "the GPU type does not match", true, Wakes::node_change},
    {"too_few_cores_per_node", "a node has fewer cores than one slot needs", true,
     Wakes::node_change},
    {"too_few_gpus_per_node", "a node has fewer GPUs than one slot needs", true,
     Wakes::node_change},
    {"too_little_memory_per_node", "a node has less memory than one slot needs", true,
     Wakes::node_change},
    {"excluded_by_policy", "a filter policy excludes these nodes", true, Wakes::node_change},
    {"cluster_too_small", "all suitable nodes together cannot hold the job", true,
     Wakes::node_change},
    {"cores_busy", "too few cores are free", false, release},
    {"gpus_busy", "too few GPUs are free", false, release},
    {"memory_busy", "too little memory is free on nodes with free cores", false, release},
    {"no_idle_node", "no node is completely idle", false, release},
    {"node_offline", "nodes are draining or down", false, Wakes::node_change},
    {"behind_earlier_job", "an earlier job in the queue has to start first", false, anything},
    {"would_delay_head", "starting it now would delay the first job in the queue", false, anything},
    {"reserved_for_later", "the job has a reservation for a later start", false, anything},
    {"refused_by_host", "the host refused the last attempt to start it", false, anything},
    {"wrong_host_class",
     "results of these nodes are not bitwise comparable with the required host class", true,
     Wakes::node_change},
    {"too_little_trust", "the nodes are below the trust level that the job requires", true,
     Wakes::node_change},
    {"kept_apart", "the job must avoid these nodes or their owner, site or rack", true,
     Wakes::node_change},
    {"too_few_domains", "too few nodes are outside the fault domains that the job must avoid", true,
     Wakes::node_change,
     "request fewer replicas, distinct machines instead of owners, racks or sites, or more "
     "tiers"},
    {"separation", "the free resources are in fault domains that the job must avoid", false,
     release, "the job starts when other owners, sites, racks or nodes have free resources"},
    {"wrong_partition",
     "the nodes are outside the job's partition, or lack its features or GPU type", true,
     Wakes::node_change},
    {"limit_reached", "an association or QOS limit is reached", false, Wakes::replica_end},
    {"nodes_reserved", "a reservation keeps the job from the nodes", false, Wakes::time},
    {"awaits_scheduler",
     "the job fits, and waits for a backfill cycle in which it delays no other job", false,
     anything},
    {"too_little_gpu_memory", "the GPUs have too little memory", true, Wakes::node_change},
    {"too_expensive", "the nodes cost more per core hour than the job allows", true,
     Wakes::node_change},
    {"awaits_partner", "the node that was drawn to check the job is busy", false,
     release | Wakes::time, "after a short wait, another node may check it"},
    {"too_slow", "the nodes are too slow to finish the job within its time limit", true,
     Wakes::node_change, "a longer time limit would let them run it"},
}};

}  // namespace

const RejectInfo& info(RejectCode code) {
  return table[static_cast<std::size_t>(code)];
}

}  // namespace nexa::scheduler
