#include "daemon/backend/slurm_submission.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "io/text/name_list.hpp"
#include "io/text/values.hpp"

namespace nexa::daemon {
namespace {

/// Slurm counts the time in which a node fetches the image of a container, if it has not got it.
constexpr core::Duration time_for_image = core::seconds(600);

std::uint32_t minutes_in_slurm(const JobRecord& job) {
  const core::Duration fetching = job.description.container ? time_for_image : core::Duration{};
  return static_cast<std::uint32_t>(
      std::chrono::ceil<std::chrono::minutes>(job.plan.limit + fetching).count());
}

std::vector<std::string> domain_words(unsigned distinct) {
  constexpr std::array<std::pair<validator::Distinct, const char*>, 4> words{
      {{validator::distinct_machine, "machine"},
       {validator::distinct_owner, "owner"},
       {validator::distinct_rack, "rack"},
       {validator::distinct_site, "site"}}};
  std::vector<std::string> found;
  for (const auto& [kind, word] : words) {
    if ((distinct & kind) != 0) found.emplace_back(word);
  }
  return found;
}

using NodeRanks = std::vector<std::vector<core::NodeId>>;

/// Keeps the job to these nodes: by the features of their tiers, and by name within those.
void restrict_to(const NodeRanks& ranks, std::span<const NodeRecord> nodes,
                 SlurmSubmission& submission) {
  std::vector<bool> takes(nodes.size());
  std::set<std::string> tiers;
  for (const std::vector<core::NodeId>& rank : ranks) {
    for (const core::NodeId node : rank) {
      takes[node.value] = true;
      tiers.insert(nodes[node.value].node.tier);
    }
  }
  for (const std::string& tier : tiers) {
    submission.features += (submission.features.empty() ? "nexa_tier_" : "|nexa_tier_") + tier;
  }
  for (const NodeRecord& node : nodes) {
    if (takes[node.id.value] || !tiers.contains(node.node.tier)) continue;
    submission.exclude.push_back(node.node.name);
  }
}

/// Slurm tries rank after rank under its lock. So behind the best few, ranks are joined until each
/// has as many nodes as all before it.
NodeRanks coarsened(const NodeRanks& ranks) {
  constexpr std::size_t exact_ranks = 4;
  NodeRanks joined;
  std::size_t nodes = 0;
  for (const std::vector<core::NodeId>& rank : ranks) {
    if (joined.size() <= exact_ranks || 2 * joined.back().size() >= nodes) joined.emplace_back();
    joined.back().insert(joined.back().end(), rank.begin(), rank.end());
    nodes += rank.size();
  }
  for (std::vector<core::NodeId>& rank : joined) std::sort(rank.begin(), rank.end());
  return joined;
}

/// See `SlurmSubmission::ranking`. The last rank is what remains, and is not named.
std::string ranking_of(const NodeRanks& ranks, std::span<const NodeRecord> nodes) {
  // Slurm saves it with the job, and sends it to whoever looks at the queue.
  constexpr std::size_t longest = 8192;
  std::string ranking;
  for (std::size_t rank = 0; rank + 1 < ranks.size(); ++rank) {
    std::vector<std::string_view> names;
    for (const core::NodeId node : ranks[rank]) names.emplace_back(nodes[node.value].node.name);
    const std::string next = (rank == 0 ? "" : ">") + io::compress_names(names);
    if (ranking.size() + next.size() > longest) break;
    ranking += next;
  }
  return ranking;
}

}  // namespace

SlurmSubmission submission_of(const Cluster& cluster, const JobRecord& job,
                              const QueuedReplica& replica) {
  SlurmSubmission submission;
  submission.key = {job.id, replica.replica, replica.attempt};
  // Trusted nodes are of few owners: among them only the machine has to be another one.
  const bool judges =
      replica.request.min_trust == static_cast<std::uint8_t>(validator::TrustBucket::trusted);
  submission.apart = domain_words(judges ? unsigned{validator::distinct_machine}
                                         : unsigned{job.plan.rules.distinct});
  for (const ReplicaRecord& one : job.replicas) {
    if (one.has_failed() || one.stopped) submission.failed.push_back(one.replica.value);
  }
  submission.user = job.user;
  submission.cores = replica.request.per_slot.cores;
  submission.gpus = replica.request.per_slot.gpus;
  submission.memory_mib =
      std::max<std::uint64_t>((replica.request.per_slot.memory_kib + 1023) >> 10U, 1);
  submission.time_limit_min = minutes_in_slurm(job);
  submission.partition = cluster.setup().slurm->partition;
  submission.wishes = job.description.slurm;
  const NodeRanks ranks = cluster.coordinator().ranked_nodes(replica.request, replica.avoid);
  restrict_to(ranks, cluster.nodes(), submission);
  submission.ranking = ranking_of(coarsened(ranks), cluster.nodes());
  return submission;
}

std::string slurm_request_text(const JobRecord& job) {
  return "including upload time and working directory, a replica requests " +
         std::to_string(minutes_in_slurm(job)) + " minutes and " +
         io::memory_text(job.plan.request.per_slot.memory_kib);
}

}  // namespace nexa::daemon
