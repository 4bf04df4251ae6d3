#include "daemon/backend/slurm_submission.hpp"

#include <pwd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text/name_list.hpp"
#include "base/text/values.hpp"
#include "daemon/backend/slurm_accounting.hpp"
#include "daemon/state/experiment_plan.hpp"
#include "formats/slurm/slurm_values.hpp"
#include "protocol/control_job.hpp"

namespace nexa::daemon {
namespace {

constexpr core::ReplicaId first_replica{1};

/// Slurm counts the time in which a node fetches the image of a container, if it has not got it.
constexpr core::Duration time_for_image = core::seconds(600);

std::uint32_t whole_minutes(core::Duration time) {
  return static_cast<std::uint32_t>(std::chrono::ceil<std::chrono::minutes>(time).count());
}

/// No more than the submitting job's own limit, which may be the most that Slurm allows.
std::uint32_t minutes_in_slurm(const JobRecord& job) {
  const core::Duration fetching = job.description.container ? time_for_image : core::Duration{};
  const std::uint32_t wanted = whole_minutes(job.plan.limit + fetching);
  const auto own =
      base::parse_integer(core::value_in_request(job.description.slurm.request, "time_limit"));
  return own && *own > 0 && *own < wanted ? static_cast<std::uint32_t>(*own) : wanted;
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

/// Removes the nodes that the coordinator does not know to be taken: the further nodes of other
/// replicas, and those that the first replica must have, with all that lies in their fault domains.
void remove_taken(NodeRanks& ranks, const Cluster& cluster, const JobRecord& job,
                  const QueuedReplica& replica) {
  std::set<core::NodeId> taken;
  std::set<core::OwnerId> owners;
  for (const ReplicaRecord& other : job.replicas) {
    // An experiment on the node of a subject could repeat its fault, which would then look
    // harmless.
    if (replica.may_share_nodes() &&
        (&other == reference_of(job) || !other.digest || is_experiment(other.purpose)))
      continue;
    if (replica.may_share_nodes()) taken.insert(other.node);
    taken.insert(other.other_nodes.begin(), other.other_nodes.end());
  }
  for (const NodeRecord& node : cluster.nodes()) {
    if (!job.control && node.screening.fence.stage == FenceStage::testing) taken.insert(node.id);
  }
  const bool first_waits =
      replica.replica != first_replica && job.find_queued(first_replica) != nullptr;
  for (const std::string& name : names_in(first_waits ? job.description.slurm.nodelist : "")) {
    const NodeRecord* const node = cluster.find_node(name);
    if (node == nullptr) continue;
    taken.insert(node->id);
    if ((job.plan.rules.distinct & validator::distinct_owner) != 0) owners.insert(node->spec.owner);
  }
  for (std::vector<core::NodeId>& rank : ranks) {
    std::erase_if(rank, [&](core::NodeId node) {
      return taken.contains(node) || owners.contains(cluster.nodes()[node.value].spec.owner);
    });
  }
  std::erase_if(ranks, [](const auto& rank) { return rank.empty(); });
}

/// Keeps the job to these nodes: by the features of their tiers, and by name within those. Where
/// Slurm's nodes lack these features, or the job has a constraint of its own, by name alone. If
/// one of them has no RealMemory, the job requests no memory.
void restrict_to(const NodeRanks& ranks, std::span<const NodeRecord> nodes, const SlurmNodes& slurm,
                 SlurmSubmission& submission) {
  std::set<std::string_view> takes;
  std::set<std::string> tiers;
  bool by_features = submission.wishes.constraint.empty() && !ranks.empty();
  for (const std::vector<core::NodeId>& rank : ranks) {
    for (const core::NodeId id : rank) {
      const core::VirtualNode& node = nodes[id.value].node;
      const SlurmNode* const known = slurm.find(node.name);
      const std::string feature = "nexa_tier_" + node.tier;
      by_features =
          by_features && (known == nullptr || formats::meets_constraint(known->features, feature));
      takes.insert(node.name);
      if (known != nullptr && !known->has_memory) submission.memory_mib = 0;
      tiers.insert(feature);
    }
  }
  const std::string any_tier = fmt::format("{}", fmt::join(tiers, "|"));
  submission.features = by_features ? any_tier : std::exchange(submission.wishes.constraint, {});
  std::vector<std::string_view> closed;
  for (const auto& [name, node] : slurm.by_name) {
    if (by_features && !formats::meets_constraint(node.features, any_tier)) continue;
    if (!takes.contains(name)) closed.emplace_back(name);
  }
  if (slurm.by_name.empty()) {
    for (const NodeRecord& node : nodes) {
      if (node.agent || (by_features && !tiers.contains("nexa_tier_" + node.node.tier))) continue;
      if (!takes.contains(node.node.name)) closed.emplace_back(node.node.name);
    }
  }
  if (!closed.empty()) submission.exclude.push_back(base::compress_names(closed));
  if (std::string own = std::exchange(submission.wishes.exclude, {}); !own.empty()) {
    submission.exclude.push_back(std::move(own));
  }
}

/// Sizes, time and the job's own options.
void describe_request(const Cluster& cluster, const JobRecord& job, const QueuedReplica& replica,
                      SlurmSubmission& submission) {
  const core::JobDescription& asked = job.description;
  submission.cores = replica.request.per_slot.cores;
  submission.gpus = replica.request.per_slot.gpus;
  submission.memory_mib =
      std::max<std::uint64_t>((replica.request.per_slot.memory_kib + 1023) >> 10U, 1);
  submission.tasks = asked.resources.task_count();
  submission.nodes = asked.resources.nodes;
  submission.is_exclusive = asked.resources.exclusive;
  submission.time_limit_min = minutes_in_slurm(job);
  submission.least_time_min = std::min(whole_minutes(asked.time_limit), submission.time_limit_min);
  submission.wishes = asked.slurm;
  if (const std::string partition = partition_of(cluster, asked);
      partition != asked.slurm.partition) {
    submission.partition = partition;
    submission.wishes.partition.clear();
  }
  if (replica.replica != first_replica) submission.wishes.nodelist.clear();
  if (!asked.is_native()) submission.wishes.request.clear();
}

/// The submitting job as squeue shows it: `12`, or `12_3` for a task of an array.
std::string slurm_id_of(const JobRecord& job) {
  std::string array;
  std::string task;
  for (const auto& [name, value] : job.description.environment) {
    if (name == "SLURM_ARRAY_JOB_ID" && base::parse_integer(value)) array = value;
    if (name == "SLURM_ARRAY_TASK_ID" && base::parse_integer(value)) task = value;
  }
  return array.empty() || task.empty() ? std::to_string(job.batch_job->id) : array + '_' + task;
}

/// A control job goes to a partition that has its node: a screened one, else the usual one.
void describe_control(const Cluster& cluster, const SlurmNodes& nodes, const JobRecord& job,
                      SlurmSubmission& submission) {
  submission.name = control_job_name;
  submission.is_exclusive = takes_whole_node(job) || job.description.name == protocol::retest_name;
  submission.is_screening = job.description.name == protocol::screening_name;
  const std::string& name = cluster.nodes()[job.control->node.value].node.name;
  if (job.description.name == protocol::retest_name) submission.retest_of = name;
  const SlurmNode* const node = nodes.find(name);
  if (node == nullptr || node->partitions.empty() || !job.description.slurm.partition.empty())
    return;
  std::vector<std::string> wanted;
  if (cluster.setup().screening) wanted = cluster.setup().screening->partitions;
  wanted.insert(wanted.end(),
                {submission.partition, nodes.default_partition, node->partitions.front()});
  submission.partition = *std::find_first_of(wanted.begin(), wanted.end(), node->partitions.begin(),
                                             node->partitions.end());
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

/// Puts the nodes that the lottery draws first, each in a rank of its own. Among the nodes of a
/// single owner there is nothing to draw, and Slurm's own order holds.
void rank_drawn_first(NodeRanks& ranks, const Cluster& cluster, core::JobId job,
                      core::ReplicaId replica) {
  constexpr std::size_t most_drawn = 4;
  if (!cluster.features().draws_nodes() || ranks.empty()) return;
  const std::set<core::NodeId> usable(ranks.front().begin(), ranks.front().end());
  std::set<core::OwnerId> owners;
  for (const core::NodeId node : usable) owners.insert(cluster.nodes()[node.value].spec.owner);
  if (owners.size() < 2) return;
  const auto is_usable = [&usable](core::NodeId node) { return usable.contains(node); };
  NodeRanks drawn;
  for (const auto node : cluster.coordinator().drawn_nodes({job, replica, is_usable, most_drawn})) {
    drawn.push_back({node});
    std::erase(ranks.front(), node);
  }
  if (ranks.front().empty()) ranks.erase(ranks.begin());
  ranks.insert(ranks.begin(), drawn.begin(), drawn.end());
}

/// See `SlurmSubmission::ranking`. The last rank is what remains, and is not named.
std::string ranking_of(const NodeRanks& ranks, std::span<const NodeRecord> nodes) {
  // Slurm saves it with the job, and sends it to whoever looks at the queue.
  constexpr std::size_t longest = 8192;
  std::string ranking;
  for (std::size_t rank = 0; rank + 1 < ranks.size(); ++rank) {
    std::vector<std::string_view> names;
    for (const core::NodeId node : ranks[rank]) names.emplace_back(nodes[node.value].node.name);
    const std::string next = (rank == 0 ? "" : ">") + base::compress_names(names);
    if (ranking.size() + next.size() > longest) break;
    ranking += next;
  }
  return ranking;
}

}  // namespace

std::optional<SlurmSubmission> submission_of(const Cluster& cluster, const SlurmNodes& nodes,
                                             const JobRecord& job, const QueuedReplica& replica) {
  NodeRanks ranks = cluster.coordinator().ranked_nodes(replica.request, replica.avoid);
  for (std::vector<core::NodeId>& rank : ranks) {
    std::erase_if(rank,
                  [&](core::NodeId node) { return cluster.nodes()[node.value].agent.has_value(); });
  }
  std::erase_if(ranks, [](const auto& rank) { return rank.empty(); });
  if (ranks.empty()) return std::nullopt;
  // If that leaves none, Slurm refuses the replica for good.
  remove_taken(ranks, cluster, job, replica);
  SlurmSubmission submission;
  submission.key = {job.id, replica.replica, replica.attempt};
  // Trusted nodes are of few owners: among them only the machine has to be another one.
  const bool judges =
      replica.request.min_trust == static_cast<std::uint8_t>(validator::TrustBucket::trusted);
  submission.apart = domain_words(judges ? unsigned{validator::distinct_machine}
                                         : unsigned{job.plan.rules.distinct});
  if (replica.may_share_nodes()) submission.apart.clear();
  for (const ReplicaRecord& one : job.replicas) {
    if (one.has_failed() || one.stopped) submission.failed.push_back(one.replica.value);
  }
  const bool is_guest = !job.description.is_native() && !job.batch_job && !has_account(job.user);
  submission.user = is_guest ? cluster.setup().controls.user : job.user;
  describe_request(cluster, job, replica, submission);
  if (job.batch_job) {
    // Like the plain `nexa-JOB.REPLICA`, it starts with the job and ends with the replica.
    submission.name = fmt::format("nexa-{}.{}-{}.{}", job.id.value, job.description.name,
                                  slurm_id_of(job), replica.replica.value);
  }
  if (job.control) describe_control(cluster, nodes, job, submission);
  restrict_to(ranks, cluster.nodes(), nodes, submission);
  rank_drawn_first(ranks, cluster, job.id, replica.replica);
  submission.ranking = ranking_of(coarsened(ranks), cluster.nodes());
  return submission;
}

/// The name of a user as accounts of the ledger spell it.
std::string user_name(std::uint32_t user) {
  std::array<char, 4096> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  if (::getpwuid_r(user, &entry, buffer.data(), buffer.size(), &found) != 0 || found == nullptr) {
    return "uid" + std::to_string(user);
  }
  std::string name = entry.pw_name;
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           c == '_' || c == '-';
  };
  // Two users must never share an account because their names were made plain.
  if (name.empty() || name.size() > 64 || !std::all_of(name.begin(), name.end(), is_plain)) {
    return "uid" + std::to_string(user);
  }
  return name;
}

bool has_account(const std::string& user) {
  // `uid1234` stands for a user whose name is not plain.
  if (user.starts_with("uid") && base::parse_integer(std::string_view(user).substr(3))) return true;
  std::array<char, 4096> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  return ::getpwnam_r(user.c_str(), &entry, buffer.data(), buffer.size(), &found) != 0 ||
         found != nullptr;
}

std::string slurm_request_text(const JobRecord& job) {
  if (!job.description.native.snapshot.empty()) {
    return "a replica makes the same request as the job, on nodes that no other replica has used";
  }
  return "including upload time and working directory, a replica requests " +
         std::to_string(minutes_in_slurm(job)) + " minutes and " +
         base::memory_text(job.plan.request.per_slot.memory_kib);
}

}  // namespace nexa::daemon
