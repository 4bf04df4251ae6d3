#include "experiment/site/exclusive_jobs.hpp"

#include <algorithm>

#include "base/text/name_list.hpp"
#include "experiment/site/former_defaults.hpp"

namespace nexa::experiment {

ExclusiveJobs::ExclusiveJobs(const SiteLayout& layout) {
  if (!layout.has_names) return;
  const formats::SlurmConf& conf = layout.recorded ? *layout.recorded : layout.conf;
  for (const formats::ConfNode& node : conf.nodes)
    nodes_.emplace(node.name, &conf.hardware[node.hardware]);
  for (const formats::ConfPartition& partition : conf.partitions) {
    if (partition.is_exclusive || partition.nodes.empty()) continue;
    const std::uint32_t largest = std::ranges::max(partition.nodes, {}, [&](std::uint32_t node) {
      return conf.hardware[conf.nodes[node].hardware].cpus;
    });
    largest_.emplace(partition.name, &conf.hardware[conf.nodes[largest].hardware]);
  }
}

bool ExclusiveJobs::includes(const formats::LoggedRequest& job, const std::string& partition,
                             const std::string& hostlist) const {
  // `--cpus-per-gpu` gives extra CPUs too, but no extra GPUs.
  if (job.requested_cpus == 0 || (job.gpus != 0 && job.held_gpus <= job.gpus)) return false;
  const auto largest = largest_.find(partition);
  if (largest == largest_.end()) return false;
  std::uint64_t cpus = 0;
  std::uint64_t threads = 1;
  const auto add = [&](const formats::ConfHardware& node, std::uint64_t count) {
    cpus += node.cpus * count;
    threads = std::max<std::uint64_t>(threads, node.cpus_per_core);
  };
  if (hostlist.empty()) {
    add(*largest->second, job.held_nodes);
  } else {
    for (const std::string& name : base::expand_names(hostlist, 100'000).value_or({})) {
      const auto node = nodes_.find(name);
      if (node == nodes_.end()) return false;
      add(*node->second, 1);
    }
  }
  // Any job may get a whole core for each requested CPU.
  return job.cpus == cpus && job.cpus > job.requested_cpus * threads;
}

formats::LoggedRequest as_exclusive(formats::LoggedRequest job) {
  job.is_exclusive = true;
  job.has_memory_for_extra_cpus = false;
  // With `--ntasks-per-node`, ReqTRES can show one node. Only the CPUs then give the job its size.
  if (job.held_nodes <= job.nodes) drop_extra_cpus(job);
  return job;
}

}  // namespace nexa::experiment
