#include "daemon/backend/slurm_nodes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text/name_list.hpp"
#include "base/text/words.hpp"
#include "formats/slurm/slurm_values.hpp"

namespace nexa::daemon {
namespace {

core::Error too_few(std::string message, std::string hint) {
  return core::make_error(core::ErrorCode::unsatisfiable, std::move(message), std::move(hint),
                          {.file = "/slurm", .line = 0, .column = 0});
}

std::vector<const NodeRecord*> eligible_nodes(const Cluster& cluster, const SlurmNodes& nodes,
                                              const core::JobDescription& job,
                                              core::TierMask tiers) {
  const std::string named = partition_of(cluster, job);
  const std::set<std::string> partitions =
      names_in(named.empty() ? nodes.default_partition : named);
  const std::set<std::string> excluded = names_in(job.slurm.exclude);
  const bool needs_gpus =
      job.resources.gpus != 0 || job.slurm.request.find("gpu:") != std::string::npos;
  std::vector<const NodeRecord*> eligible;
  for (const NodeRecord& node : cluster.nodes()) {
    const SlurmNode* const known = nodes.find(node.node.name);
    if (known == nullptr || node.removed || (tiers >> node.spec.tier.value & 1U) == 0) continue;
    const bool is_in_partition =
        partitions.empty() ||
        std::any_of(known->partitions.begin(), known->partitions.end(),
                    [&](const std::string& name) { return partitions.contains(name); });
    if (is_in_partition && !excluded.contains(known->name) && (known->has_gpus || !needs_gpus) &&
        formats::meets_constraint(known->features, job.slurm.constraint)) {
      eligible.push_back(&node);
    }
  }
  return eligible;
}

}  // namespace

const SlurmNode* SlurmNodes::find(const std::string& name) const {
  const auto found = by_name.find(name);
  return found == by_name.end() ? nullptr : &found->second;
}

std::set<std::string> names_in(const std::string& host_list) {
  constexpr std::size_t most_names = 100'000;
  const auto names = base::expand_names(host_list, most_names);
  return names ? std::set<std::string>(names->begin(), names->end()) : std::set<std::string>();
}

std::string partition_of(const Cluster& cluster, const core::JobDescription& job) {
  const std::string& configured = cluster.setup().slurm->partition;
  const bool is_routed = !job.is_native() && !configured.empty();
  return is_routed || job.slurm.partition.empty() ? configured : job.slurm.partition;
}

core::Result<void> fit_to_nodes(const Cluster& cluster, const SlurmNodes& nodes,
                                core::JobDescription& job) {
  const auto rules = rules_of(job, cluster.setup().validation.rules());
  const auto tiers = cluster.tiers().numbers_for(job.tier, job.capability);
  const core::TierMask trusted = cluster.tiers().numbers_of(cluster.setup().trusted_tier);
  const core::JobSlurmWishes& asked = job.slurm;
  const bool is_restricted = job.is_native() || !asked.partition.empty() ||
                             !asked.constraint.empty() || !asked.exclude.empty();
  // `Cluster::plan` reports what is wrong with the rules and the tier.
  if (!is_restricted || job.offsite || nodes.by_name.empty() || !rules || !tiers ||
      (*tiers & ~trusted) == 0) {
    return {};
  }
  // The partition may be newer than the gateway's last report. Slurm refuses one that is wrong.
  for (const std::string& partition : names_in(partition_of(cluster, job))) {
    const auto has_it = [&](const auto& node) {
      return std::count(node.second.partitions.begin(), node.second.partitions.end(), partition) !=
             0;
    };
    if (std::none_of(nodes.by_name.begin(), nodes.by_name.end(), has_it)) return {};
  }
  const auto eligible = eligible_nodes(cluster, nodes, job, *tiers & ~trusted);
  std::set<std::string> unusable = names_in(asked.nodelist);
  const std::size_t width = std::max<std::size_t>({job.resources.nodes, unusable.size(), 1});
  const std::size_t replicas =
      std::max<std::size_t>(validator::domains_needed(*rules), rules->target_nresults);
  std::set<std::string_view> owners;
  for (const NodeRecord* node : eligible) {
    owners.insert(node->node.owner);
    unusable.erase(node->node.name);
  }
  const std::string reserved =
      trusted == 0 ? ""
                   : "; nodes of the tier '" + cluster.setup().trusted_tier + "' only arbitrate";
  if (!unusable.empty()) {
    return too_few("no replica can run on the requested node " + *unusable.begin(),
                   "'nexa node list' shows the nodes" + reserved);
  }
  if (eligible.size() < replicas * width) {
    return too_few(
        fmt::format("{} replicas on {} each need {} distinct nodes, but the job can run "
                    "on only {}",
                    replicas, base::counted(width, "node"), replicas * width, eligible.size()),
        "request fewer replicas or nodes, or relax the partition, constraint or "
        "excluded nodes" +
            reserved);
  }
  // One owner more than replicas, so that a third can settle a disagreement.
  const bool may_relax =
      job.is_native() && !job.redundancy.distinct && !cluster.setup().validation.names_distinct;
  if (may_relax && (width > 1 || owners.size() <= replicas))
    job.redundancy.distinct = std::vector<std::string>{"machine"};
  return {};
}

}  // namespace nexa::daemon
