#include "daemon/backend/slurm_order.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <string>

#include "daemon/events/event_sink.hpp"

namespace nexa::daemon {
namespace {

constexpr core::Duration tell_every = core::seconds(5);
constexpr std::int64_t steps = 10;
/// Slurm's controller locks its jobs for each change, and looks at its queue after it.
constexpr std::size_t most_changes = 100;

std::uint32_t distance(std::uint32_t left, std::uint32_t right) {
  return left > right ? left - right : right - left;
}

/// What each job gets of the weight of an order.
std::vector<std::uint32_t> shares_of(const WeighedOrder& order) {
  std::vector<double> sorted = order.ranks;
  std::sort(sorted.begin(), sorted.end());
  const auto most_behind = std::max<std::int64_t>(std::ssize(sorted), 2) - 1;
  std::vector<std::uint32_t> shares;
  shares.reserve(order.ranks.size());
  for (const double rank : order.ranks) {
    const auto behind = sorted.end() - std::upper_bound(sorted.begin(), sorted.end(), rank);
    const auto step = static_cast<std::uint64_t>(behind * steps / most_behind);
    shares.push_back(static_cast<std::uint32_t>(step * order.weight / steps));
  }
  return shares;
}

double deadline_rank(const JobRecord& job) {
  const auto deadline = job.deadline();
  return deadline ? core::to_seconds(deadline->time_since_epoch())
                  : std::numeric_limits<double>::infinity();
}

/// Those that a user may spend now.
double credits_of(const ledger::Ledger& ledger, const std::string& user) {
  const auto account = ledger.names().find("user:" + user);
  if (!account) return 0;
  const ledger::Balance available = ledger.account(*account).available();
  const auto credits = static_cast<double>(available.magnitude);
  return available.negative ? -credits : credits;
}

/// What verdicts say of each owner's nodes, on average.
std::map<std::string, double> reputations_of_owners(const Cluster& cluster) {
  struct Sum {
    double reputation_ppm = 0;
    int nodes = 0;
  };
  std::map<std::string, Sum> sums;
  for (const NodeRecord& node : cluster.nodes()) {
    const auto reputation = cluster.coordinator().validator().reputation(node.id);
    if (node.removed || node.agent || !reputation) continue;
    Sum& sum = sums[node.node.owner];
    sum.reputation_ppm += *reputation;
    ++sum.nodes;
  }
  std::map<std::string, double> reputations;
  for (const auto& [owner, sum] : sums) reputations[owner] = sum.reputation_ppm / sum.nodes;
  return reputations;
}

/// Zero for who brings no nodes. Of an account that the job's file names, only Slurm knows whether
/// its user has it.
double reputation_of(const std::map<std::string, double>& owners, const std::string& user,
                     const SlurmJob& job) {
  const auto owner = owners.find(job.account.empty() ? user : job.account);
  return owner == owners.end() ? 0 : owner->second;
}

}  // namespace

std::vector<SiteFactor> site_factor_changes(std::span<const SlurmJob> waiting,
                                            std::span<const WeighedOrder> orders) {
  struct Change {
    SiteFactor wanted;
    std::uint32_t distance = 0;
  };
  std::vector<std::uint32_t> values(waiting.size());
  for (const WeighedOrder& order : orders) {
    const std::vector<std::uint32_t> shares = shares_of(order);
    for (std::size_t job = 0; job < values.size(); ++job) values[job] += shares[job];
  }
  std::vector<Change> changes;
  for (std::size_t job = 0; job < values.size(); ++job) {
    const std::uint32_t before = waiting[job].site_factor;
    if (values[job] == before) continue;
    changes.push_back({{waiting[job].key, values[job]}, distance(values[job], before)});
  }
  std::stable_sort(changes.begin(), changes.end(), [](const Change& left, const Change& right) {
    return left.distance > right.distance;
  });
  std::vector<SiteFactor> wanted;
  for (const Change& change : changes) {
    if (wanted.size() == most_changes) break;
    wanted.push_back(change.wanted);
  }
  return wanted;
}

std::optional<core::Time> SlurmOrder::next_event() const {
  const Cluster& cluster = events_.cluster();
  const bool is_wanted = cluster.setup().slurm->priority != formats::SlurmPriority{};
  if (!is_wanted || cluster.coordinator().queue_length() < 2) return std::nullopt;
  return told_at_ + tell_every;
}

void SlurmOrder::advance(core::Time now, const std::map<core::ReplicaAttempt, SlurmJob>& jobs) {
  const auto due = next_event();
  if (!due || *due > now) return;
  told_at_ = now;
  const Cluster& cluster = events_.cluster();
  const formats::SlurmPriority& priority = cluster.setup().slurm->priority;
  std::vector<SlurmJob> waiting;
  std::array<WeighedOrder, 4> orders{{{priority.policy, {}},
                                      {priority.deadline, {}},
                                      {priority.credits, {}},
                                      {priority.reputation, {}}}};
  auto& [by_policy, by_deadline, by_credits, by_reputation] = orders;
  const std::map<std::string, double> reputations = reputations_of_owners(cluster);
  for (const auto& [id, replica] : cluster.coordinator().queue_in_order(now)) {
    const JobRecord& record = *cluster.find(id);
    const QueuedReplica* queued = record.find_queued(replica);
    if (queued == nullptr) continue;
    const auto job = jobs.find({id, replica, queued->attempt});
    if (job == jobs.end() || job->second.state != SlurmState::pending) continue;
    by_policy.ranks.push_back(static_cast<double>(waiting.size()));
    by_deadline.ranks.push_back(deadline_rank(record));
    by_credits.ranks.push_back(-credits_of(cluster.ledger(), record.user));
    by_reputation.ranks.push_back(-reputation_of(reputations, record.user, job->second));
    waiting.push_back(job->second);
  }
  for (const SiteFactor& factor : site_factor_changes(waiting, orders)) {
    gateway_.prefer(factor.key, factor.value);
  }
}

}  // namespace nexa::daemon
