#include "daemon/api/node_idleness.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <map>
#include <vector>

#include "base/text/values.hpp"
#include "daemon/state/node_prices.hpp"
#include "daemon/verify/node_assessment.hpp"

namespace nexa::daemon {
namespace {

/// Every heartbeat of an idle agent asks.
constexpr std::size_t most_jobs_for_idleness = 1000;
constexpr std::array<const char*, protocol::rest_names.size()> rest_texts{
    "it is outside its hours, or paused on the machine", "it is paused on the machine",
    "it is outside its hours", "the machine is in use, or has not been idle for long enough",
    "its disk is full"};

std::string_view why_not_here(const Cluster& cluster, const NodeRecord& node, const JobRecord& job,
                              scheduler::RejectCode code) {
  using scheduler::RejectCode;
  const bool is_trusted = node.node.tier == cluster.setup().trusted_tier;
  if (job.control) return "testing other nodes";
  if (node.agent && !job.description.offsite) return "not allowed off site";
  if (!job.provider.empty() && job.replicas.empty() && job.provider != node.node.name) {
    return "assigned to another provider";
  }
  switch (code) {
    case RejectCode::none:
      return cluster.setup().slurm ? "in Slurm's queue, or waiting for a drawn partner"
                                   : "behind an earlier job's reservation";
    case RejectCode::wrong_tier:
      if (is_trusted) return "not for the trusted tier, which only checks";
      return job.replicas.empty() ? "for another tier or capability" : "waiting for a trusted node";
    case RejectCode::too_slow:
      return "with a time limit too short, or too many cores, for its speed";
    case RejectCode::too_expensive:
      return "capped below its price";
    case RejectCode::kept_apart:
      return "in need of a replica that is independent of it, or closed to it";
    case RejectCode::awaits_partner:
      return "waiting for the node that was drawn to check";
    case RejectCode::too_little_trust:
      return "in need of a more trusted node";
    case RejectCode::wrong_host_class:
    case RejectCode::wrong_gpu_type:
      return "for other hardware";
    default:
      return "too large for it";
  }
}

}  // namespace

std::string why_unavailable(const Cluster& cluster, const NodeRecord& node, protocol::Rest rest) {
  if (node.agent && node.agent->has_left) return "it has left the cluster";
  if (node.removed) return node.agent ? "its key was revoked" : "it is not in the cluster file";
  if (node.quarantine) {
    if (node.quarantine->why == validator::QuarantineReason::expelled) return "it was expelled";
    const std::string until =
        node.quarantine->until == core::never
            ? ""
            : " until " + until_text(cluster.calendar().confirmed_date_of(node.quarantine->until));
    return fmt::format("it is quarantined ({}){}", validator::to_text(node.quarantine->why), until);
  }
  if (node.drained) return "an administrator has drained it";
  if (node.is_changing) return "it changes when its running replicas have ended";
  if (node.agent && node.agent->is_suspended) return "it is suspended since a restore";
  if (node.agent && !node.agent->online) return "its agent is offline";
  if (node.agent && node.agent->paused) return "it was paused through the API";
  if (node.agent && node.agent->resting) return rest_texts.at(static_cast<std::size_t>(rest));
  if (node.agent && node.agent->priced_out) {
    const core::Credits highest = is_paid_for_work(cluster, true)
                                      ? prices_of(cluster, node.node.tier).highest()
                                      : cluster.rate_of(node.node.tier);
    return fmt::format("its price of {} is above the highest for its tier, {}",
                       base::to_text(node.agent->offer.price), base::to_text(highest));
  }
  if (node.without_stake) {
    return fmt::format("less than {} of its stake is free",
                       base::to_text(cluster.setup().credits.stake_per_replica));
  }
  return {};
}

std::string idle_reason(const Cluster& cluster, const NodeRecord& node, protocol::Rest rest) {
  if (node.running > 0) return {};
  if (std::string why = why_unavailable(cluster, node, rest); !why.empty()) return why;
  if (cluster.coordinator().queue_length() == 0) return "no job is waiting";
  std::map<std::string_view, std::size_t> counts;
  std::size_t seen = 0;
  for (auto job = cluster.jobs().rbegin();
       job != cluster.jobs().rend() && seen < most_jobs_for_idleness; ++job, ++seen) {
    if (const auto code = cluster.coordinator().why_not(job->first, node.id)) {
      ++counts[why_not_here(cluster, node, job->second, *code)];
    }
  }
  if (counts.empty()) return "no recent job is waiting";
  std::vector<std::string> parts;
  parts.reserve(counts.size());
  for (const auto& [why, count] : counts) parts.push_back(fmt::format("{} {}", count, why));
  return fmt::format("waiting jobs: {}", fmt::join(parts, "; "));
}

}  // namespace nexa::daemon
