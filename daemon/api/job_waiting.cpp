#include "daemon/api/job_waiting.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "daemon/api/node_idleness.hpp"
#include "daemon/verify/node_assessment.hpp"

namespace nexa::daemon {
namespace {

using scheduler::RejectCode;

std::string some_node_names(const std::vector<std::string_view>& names) {
  constexpr std::size_t most = 4;
  std::string text;
  for (std::size_t i = 0; i < std::min(most, names.size()); ++i) {
    text += fmt::format("{}{}", i == 0 ? "" : ", ", names[i]);
  }
  if (names.size() > most) text += fmt::format(" and {} more", names.size() - most);
  return text;
}

/// The wait for the unavailable nodes of these tiers that could run the job's next replica.
std::optional<Wait> wait_for_nodes(const Cluster& cluster, const JobRecord& job,
                                   core::TierMask tiers) {
  std::vector<std::string_view> quarantined;
  std::vector<std::string_view> drained;
  std::vector<std::string_view> without_stake;
  std::vector<std::string_view> away;
  std::vector<std::string_view> changing;
  std::vector<std::string_view> demoted;
  core::Time release = core::never;
  const auto fits = [&](const core::NodeSpec& spec) {
    return (tiers >> spec.tier.value & 1U) != 0 &&
           spec.capacity.contains(job.plan.request.per_slot);
  };
  for (const NodeRecord& node : cluster.nodes()) {
    const bool is_expelled = node.quarantine && node.quarantine->until == core::never;
    const bool suits = fits(node.expected_spec()) && (!job.control || job.control->node == node.id);
    if (!suits || node.removed || is_expelled || is_taken_domain(cluster, job, node)) continue;
    if (node.drained) {
      drained.emplace_back(node.node.name);
    } else if (node.quarantine) {
      quarantined.emplace_back(node.node.name);
      release = std::min(release, node.quarantine->until);
    } else if (node.is_changing) {
      changing.emplace_back(node.node.name);
    } else if (!fits(node.spec)) {
      demoted.emplace_back(node.node.name);
    } else if (node.without_stake) {
      without_stake.emplace_back(node.node.name);
    } else if (node.agent && !node.agent->takes_work()) {
      away.emplace_back(node.node.name);
    }
  }
  std::vector<std::string> parts;
  if (!quarantined.empty()) {
    parts.push_back(fmt::format("{} quarantined{} until {}", some_node_names(quarantined),
                                quarantined.size() == 1 ? "" : ", the first",
                                until_text(cluster.calendar().confirmed_date_of(release))));
  }
  if (!drained.empty()) {
    parts.push_back(some_node_names(drained) + " drained until an administrator undoes it");
  }
  if (!without_stake.empty()) {
    parts.push_back(some_node_names(without_stake) + " without free stake until other jobs settle");
  }
  if (!changing.empty()) parts.push_back(some_node_names(changing) + " draining for a change");
  if (!demoted.empty())
    parts.push_back(some_node_names(demoted) + " demoted, see 'nexa node list'");
  if (!away.empty()) parts.push_back(some_node_names(away) + " offline, paused or too expensive");
  if (parts.empty()) return std::nullopt;
  Wait wait{.reason = fmt::format("no suitable node is available: {}", fmt::join(parts, "; ")),
            .until = std::nullopt,
            .is_blocked = true};
  if (release != core::never) wait.until = cluster.calendar().confirmed_date_of(release);
  return wait;
}

std::optional<Wait> wait_in_slurm(const Cluster& cluster, const JobRecord& job) {
  const auto nodes = cluster.nodes();
  const bool all_available = std::none_of(nodes.begin(), nodes.end(), [](const NodeRecord& node) {
    return node.quarantine || node.drained || node.without_stake || node.expected ||
           (node.agent && !node.agent->takes_work());
  });
  if (all_available) return std::nullopt;
  for (const QueuedReplica& replica : job.queued) {
    bool has_node = false;
    for (const auto& rank : cluster.coordinator().ranked_nodes(replica.request, replica.avoid)) {
      has_node = has_node || std::any_of(rank.begin(), rank.end(), [&](core::NodeId node) {
                   return !is_taken_domain(cluster, job, nodes[node.value]);
                 });
    }
    if (!has_node) return wait_for_nodes(cluster, job, replica.request.tiers);
  }
  return std::nullopt;
}

std::optional<Wait> wait_for_provider(const Cluster& cluster, const JobRecord& job) {
  const NodeRecord* const node = job.provider.empty() ? nullptr : cluster.find_node(job.provider);
  if (node == nullptr || !job.replicas.empty()) return std::nullopt;
  const std::string why = why_unavailable(cluster, *node);
  if (why.empty() && node->running == 0) return std::nullopt;
  return Wait{.reason = fmt::format("waits for its provider {}: {}", job.provider,
                                    why.empty() ? "it is busy" : why),
              .until = std::nullopt,
              .is_blocked = !why.empty()};
}

bool finds_no_available_node(const scheduler::Explanation& why) {
  return why.slots_available == 0 &&
         std::all_of(why.nodes.begin(), why.nodes.end(), [](const scheduler::NodeReason& reason) {
           return scheduler::info(reason.code).never || reason.code == RejectCode::node_offline ||
                  reason.code == RejectCode::separation;
         });
}

}  // namespace

bool is_taken_domain(const Cluster& cluster, const JobRecord& job, const NodeRecord& node) {
  const auto shares = [&](validator::Distinct kind, auto domain, auto other) {
    return (job.plan.rules.distinct & kind) != 0 && domain == other && domain.value != 0;
  };
  const bool is_trusted = node.node.tier == cluster.setup().trusted_tier;
  return std::any_of(job.replicas.begin(), job.replicas.end(), [&](const ReplicaRecord& replica) {
    if (replica.node == node.id) return true;
    if (is_trusted || replica.has_failed()) return false;
    const core::NodeSpec& used = cluster.nodes()[replica.node.value].spec;
    return shares(validator::distinct_owner, used.owner, node.spec.owner) ||
           shares(validator::distinct_rack, used.rack, node.spec.rack) ||
           shares(validator::distinct_site, used.site, node.spec.site);
  });
}

std::optional<Wait> wait_of(const Cluster& cluster, const JobRecord& job) {
  if (job.decided || job.held) return std::nullopt;
  if (const Outages& outages = cluster.outages(); outages.is_paused()) {
    return Wait{.reason = std::string(shortage_text(outages.shortage)),
                .until = std::nullopt,
                .is_blocked = true};
  }
  if (auto wait = wait_for_provider(cluster, job)) return wait;
  if (!job.queued.empty()) return wait_in_slurm(cluster, job);
  if (cluster.coordinator().awaits_expected_node(job.id))
    return wait_for_nodes(cluster, job, job.plan.request.tiers);
  if (const auto partner = cluster.coordinator().awaited_partner(job.id)) {
    return Wait{.reason = fmt::format("{}, which was drawn to check the job, is busy; another node "
                                      "may check it from {} at the earliest",
                                      cluster.nodes()[partner->first.value].node.name,
                                      until_text(cluster.calendar().date_of(partner->second))),
                .until = std::nullopt,
                .is_blocked = false};
  }
  const auto why = cluster.coordinator().explain(job.id, cluster.time());
  if (!why) return std::nullopt;
  if (finds_no_available_node(*why)) {
    if (auto wait = wait_for_nodes(cluster, job, job.plan.request.tiers)) return wait;
    const core::TierMask arbiters = cluster.tiers().numbers_of(cluster.setup().trusted_tier);
    if (auto wait = wait_for_nodes(cluster, job, arbiters)) return wait;
  }
  Wait wait{.reason = std::string(scheduler::info(why->decisive).sentence),
            .until = why->start_estimate,
            .is_blocked = false};
  if (wait.until) {
    wait.until = cluster.calendar().date_of(*wait.until);
    wait.reason += "; starts by " + until_text(*wait.until);
  }
  return wait;
}

}  // namespace nexa::daemon
