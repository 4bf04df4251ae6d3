#include "daemon/state/setup_change.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "base/text/values.hpp"
#include "coordinator/price_terms.hpp"
#include "daemon/state/admission.hpp"
#include "formats/config/policy_sections.hpp"
#include "scheduler/placement/node_preference.hpp"
#include "scheduler/placement/suitability.hpp"
#include "scheduler/policy_set.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

Result<void> check_fixed_settings(const formats::ClusterFile& own,
                                  const formats::ClusterFile& next) {
  const auto differs = [](const char* what, const std::string& more = {}) {
    return core::make_error(
        core::ErrorCode::unsupported,
        std::string("the cluster was initialized with a different '") + what + '\'',
        "name, trusted_tier, credits.stream, sponsors and the presence of 'slurm' are fixed at "
        "initialization: restore the setting, or use another state directory" +
            more);
  };
  if (next.name != own.name) return differs("name");
  if (next.trusted_tier != tier::present_name(next.catalog, own.trusted_tier))
    return differs("trusted_tier", "; to rename a tier, list its old name under 'formerly'");
  if (next.credits.stream != own.credits.stream) return differs("credits.stream");
  if (next.sponsors != own.sponsors) return differs("sponsors");
  if (next.slurm.has_value() != own.slurm.has_value()) return differs("slurm");
  return {};
}

/// A price policy has its rates by position, so a new tier would shift them.
Result<void> check_rates_stay(const Cluster& cluster, const formats::ClusterFile& next) {
  const auto price = price_policy_of(next);
  if (price->text != price_policy_of(cluster.setup())->text || formats::has_named_rates(next))
    return {};
  for (const std::string& name : cluster.tiers().names()) {
    const auto rank = tier::find_tier(next.catalog, name);
    if (!rank || coordinator::rate_of(*price, *rank) == cluster.rate_of(name)) continue;
    return core::make_error(
        core::ErrorCode::unsupported,
        fmt::format("at its new position, the tier '{}' would cost {} instead of {}", name,
                    base::to_text(coordinator::rate_of(*price, *rank)),
                    base::to_text(cluster.rate_of(name))),
        "give each tier its rate by name: credits: {rates: {TIER: CREDITS, ...}}");
  }
  return {};
}

/// What filters see of a node's past work.
void add_record(const Cluster& cluster, core::NodeId node, core::NodeSpec& spec) {
  spec.speed_permille = cluster.coordinator().speed_permille(node);
  if (const auto standing = cluster.coordinator().validator().standing(node))
    spec.trust_bucket = static_cast<std::uint8_t>(standing->bucket);
}

/// All nodes under `next`, with what `check_room` needs. `tiers` gets their numbers.
Result<std::vector<NodeRecord>> nodes_under(const Cluster& cluster,
                                            const formats::ClusterFile& next, TierTable& tiers) {
  tiers.redefine(next.catalog);
  std::map<std::string_view, std::pair<const core::VirtualNode*, const AgentRecord*>> all;
  std::map<std::string_view, core::NodeId> ids;
  for (const NodeRecord& node : cluster.nodes()) {
    ids[node.node.name] = node.id;
    if (!node.agent || !node.removed)
      all[node.node.name] = {&node.as_declared(), node.agent ? &*node.agent : nullptr};
  }
  for (const core::VirtualNode& node : next.nodes) all[node.name] = {&node, nullptr};
  std::map<std::string, std::uint32_t> labels{{"", 0}};
  const auto number = [&](const std::string& label) {
    return labels.try_emplace(label, static_cast<std::uint32_t>(labels.size())).first->second;
  };
  // Nodes change one by one, so the old and the new kinds need numbers at once.
  core::TierMask in_use = 0;
  for (const NodeRecord& node : cluster.nodes()) in_use |= 1U << node.spec.tier.value;
  std::vector<NodeRecord> nodes;
  const auto price = price_policy_of(next);
  for (const auto& [name, entry] : all) {
    const core::VirtualNode& node = *entry.first;
    const AgentRecord* const agent = entry.second;
    TierTable::Kind kind = kind_of(node, agent == nullptr ? nullptr : &agent->offer);
    if (agent != nullptr && !agent->lost_tier.empty()) kind.tier = agent->lost_tier;
    core::TierId rank = tier::find_tier(next.catalog, kind.tier).value_or(core::TierId{});
    if (agent != nullptr && !agent->figures.empty()) {
      rank = std::min(rank, *tier::find_tier(next.catalog,
                                             tier::tier_by_figures(next.catalog, agent->figures)));
    }
    kind.tier = tiers.names()[rank.value];
    const auto tier = tiers.number_of(kind, in_use);
    if (!tier) return tier.error();
    in_use |= 1U << tier->value;
    const auto gpu = cluster.gpu_types().find(node.gpu_type);
    NodeRecord& record = nodes.emplace_back();
    record.id.value = static_cast<std::uint32_t>(nodes.size());
    record.node.name = name;
    const bool has_price = agent != nullptr || next.priced_nodes.contains(node.name);
    const coordinator::PriceRange prices(next.credits,
                                         coordinator::rate_of(*price, tiers.rank_of(*tier)));
    record.spec = {
        .tier = *tier,
        .capacity = node.capacity,
        .gpu_type = gpu == cluster.gpu_types().end() ? core::GpuTypeId{} : gpu->second,
        .owner = core::OwnerId{number(node.owner)},
        .site = core::SiteId{number(node.site)},
        .rack = core::RackId{number(node.rack.empty() ? "" : node.site + '/' + node.rack)},
        .gpu_memory_mib = node.gpu_memory_mib};
    record.spec.price_per_core_hour =
        prices.listed(has_price ? node.price_per_core_hour : core::Credits{});
    if (const auto id = ids.find(name); id != ids.end())
      add_record(cluster, id->second, record.spec);
    if (kind.tier == next.trusted_tier)
      record.spec.trust_bucket = static_cast<std::uint8_t>(validator::TrustBucket::trusted);
    // An agent that the new rate would price out takes no work.
    record.removed =
        agent != nullptr && !agent->priced_out && agent->offer.price > prices.highest();
  }
  return nodes;
}

/// `check_room`, within the job's cap on prices and with its provider.
Result<void> check_placeable(std::span<const NodeRecord> nodes, const JobRecord& job,
                             const JobPlan& plan) {
  if (auto room = check_room(nodes, job.description, plan); !room) return room;
  const bool needs_provider = !job.provider.empty() && job.replicas.empty();
  if (!needs_provider && plan.request.max_price == core::Credits{}) return {};
  std::vector<NodeRecord> suitable;
  std::ranges::copy_if(nodes, std::back_inserter(suitable), [&](const NodeRecord& node) {
    return scheduler::suitability(plan.request, node.expected_spec()) ==
           scheduler::RejectCode::none;
  });
  if (needs_provider && find_node(suitable, job.provider) == nullptr)
    return core::make_error(core::ErrorCode::unsatisfiable, "its provider would not suit it");
  if (check_room(suitable, job.description, plan)) return {};
  return core::make_error(core::ErrorCode::unsatisfiable, "its cap on prices would be too low");
}

/// `check_room` on the nodes that the filters of these policies accept.
Result<void> check_filters(const scheduler::PolicySet& policies, std::span<const NodeRecord> nodes,
                           const JobRecord& job, const JobPlan& plan) {
  if (policies.filters.empty()) return {};
  std::vector<scheduler::NodeClassView> classes;
  for (const NodeRecord& node : nodes) classes.push_back({node.spec, node.removed ? 0U : 1U});
  const auto accepted = std::make_unique<bool[]>(nodes.size());
  std::fill_n(accepted.get(), nodes.size(), true);
  std::vector<double> scores(nodes.size());
  scheduler::preference_of(policies)(scheduler::view_of(plan.request), classes,
                                     {accepted.get(), nodes.size()}, scores);
  std::vector<NodeRecord> left;
  for (std::size_t index = 0; index < nodes.size(); ++index) {
    if (accepted[index]) left.push_back(nodes[index]);
  }
  if (check_room(left, job.description, plan)) return {};
  return core::make_error(core::ErrorCode::unsatisfiable,
                          "the policy's filter would leave it too few nodes");
}

}  // namespace

Result<void> check_setup_change(const Cluster& cluster, const formats::ClusterFile& next) {
  if (auto same = check_fixed_settings(cluster.setup(), next); !same) return same;
  std::set<std::string_view> names;
  for (const core::VirtualNode& node : next.nodes) names.insert(node.name);
  for (const NodeRecord& known : cluster.nodes()) {
    if (!known.agent || !names.contains(known.node.name)) continue;
    return core::make_error(core::ErrorCode::unsupported,
                            "the node name '" + known.node.name + "' belongs to an agent",
                            "give the new node another name");
  }
  TierTable tiers = cluster.tiers();
  if (const auto nodes = nodes_under(cluster, next, tiers); !nodes) return nodes.error();
  return check_rates_stay(cluster, next);
}

Result<void> check_open_jobs(const Cluster& cluster, const formats::ClusterFile& next) {
  constexpr std::size_t most_named = 10;
  TierTable tiers = cluster.tiers();
  const auto nodes = nodes_under(cluster, next, tiers);
  if (!nodes) return nodes.error();
  auto policies = scheduler::parse_policy_set(next.policy.text);
  if (!policies) return policies.error();
  policies->tier_ranks = tiers.ranks();
  policies->scores.clear();
  // The engine has already applied an unchanged filter.
  if (next.policy.text == cluster.setup().policy.text) policies->filters.clear();
  std::vector<std::uint32_t> stranded;
  std::string reason;
  std::set<std::uint32_t> arrays;
  for (const auto& [id, job] : cluster.jobs()) {
    const auto counts = [](const ReplicaRecord& replica) { return !replica.has_failed(); };
    const bool has_all_nodes =
        std::ranges::count_if(job.replicas, counts) >= job.plan.rules.min_quorum;
    if (job.decided || job.control || arrays.contains(job.array_first)) continue;
    const auto mask = tiers.numbers_for(job.description);
    // A running job needs its tier again if a replica is lost.
    if (has_all_nodes && mask) continue;
    if (job.array_first != 0) arrays.insert(job.array_first);
    JobPlan plan = job.plan;
    plan.request.tiers = mask.value_or(0) & ~tiers.numbers_of(next.trusted_tier);
    auto room = mask ? check_placeable(*nodes, job, plan) : mask.error();
    if (room) room = check_filters(*policies, *nodes, job, plan);
    if (room || !check_placeable(cluster.nodes(), job, job.plan)) continue;
    if (stranded.empty()) reason = room.error().message;
    stranded.push_back(id.value);
    if (stranded.size() == most_named) break;
  }
  if (stranded.empty()) return {};
  return core::make_error(
      core::ErrorCode::conflict,
      fmt::format("these open jobs could no longer run: {} (job {}: {})", fmt::join(stranded, ", "),
                  stranded[0], reason),
      "wait for them or cancel them; list the name of a renamed or retired tier under 'formerly', "
      "and keep its rate high enough for its agents' prices");
}

}  // namespace nexa::daemon
