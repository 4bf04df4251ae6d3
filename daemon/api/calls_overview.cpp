// The cluster as a whole, for the dashboard.

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "daemon/api/call_json.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/health.hpp"
#include "daemon/verify/node_assessment.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;

/// Sums over all nodes.
struct NodeTotals {
  std::vector<std::map<std::string_view, std::uint64_t>> states;  ///< by tier
  std::uint64_t valid = 0;
  std::uint64_t invalid = 0;
  std::uint64_t errors = 0;
  std::uint64_t flagged = 0;
  std::uint64_t present = 0;
  std::uint64_t tested = 0;
  std::uint64_t swept = 0;
  std::uint64_t controls_passed = 0;
  std::uint64_t controls_failed = 0;
  ledger::Amount earned = 0;
  ledger::Amount unvested = 0;
  ledger::Amount staked = 0;
};

/// Sweeps are due once in a period and may wait for another, so coverage looks back over two.
core::Duration coverage_window(const Cluster& cluster) {
  return 2 * cluster.setup().screening.value_or(formats::ScreeningSettings{}).period;
}

NodeTotals totals_of_nodes(const EventSink& events, const Backends& backends) {
  const Cluster& cluster = events.cluster();
  const core::Time recently = events.now() - coverage_window(cluster);
  NodeTotals all;
  all.states.resize(cluster.tiers().names().size());
  for (const NodeRecord& node : cluster.nodes()) {
    if (const auto standing = cluster.coordinator().validator().standing(node.id)) {
      all.valid += standing->valid;
      all.invalid += standing->invalid;
      all.errors += standing->errors.total;
    }
    all.controls_passed += node.screening.passed;
    all.controls_failed += node.screening.failed;
    all.earned += earned_by(cluster, node);
    all.unvested += cluster.paymaster().money().pending_rewards(node.id);
    all.staked += stake_of(cluster, node);
    if (node.removed) continue;
    ++all.states.at(cluster.tiers().rank_of(node.spec.tier).value)[service_state(backends, node)];
    ++all.present;
    all.flagged += assessment_of(cluster, node, {}).status == "ok" ? 0 : 1;
    all.tested += node.screening.passed > 0 ? 1 : 0;
    all.swept += node.screening.last_clean > recently ? 1 : 0;
  }
  return all;
}

struct Agreement {
  std::uint64_t agreed = 0;
  std::uint64_t differed = 0;
};
using Agreements = std::map<std::pair<core::NodeId, core::NodeId>, Agreement>;

/// Only what a verdict has settled: a job that is not reproducible says nothing about its nodes.
void add_agreements(Agreements& pairs, const JobRecord& job) {
  using validator::ReplicaState;
  for (const ReplicaRecord& valid : job.replicas) {
    if (valid.verdict.state != ReplicaState::valid) continue;
    for (const ReplicaRecord& other : job.replicas) {
      if (other.node == valid.node) continue;
      const auto both = std::minmax(valid.node, other.node);
      if (other.verdict.state == ReplicaState::invalid) ++pairs[both].differed;
      if (other.verdict.state == ReplicaState::valid && other.node < valid.node)
        ++pairs[both].agreed;
    }
  }
}

}  // namespace

void call_overview(Call&& call) {
  const Cluster& cluster = call.events.cluster();
  const Load load = load_of(call.events, call.backends);
  const NodeTotals nodes = totals_of_nodes(call.events, call.backends);
  Json result;
  result["queue"] = {{"held", load.held}, {"waiting", load.waiting}, {"running", load.running}};
  if (load.waiting > 0)
    result["queue"]["oldest_us"] = cluster.calendar().date_us(load.oldest_waiting);
  for (std::size_t tier = 0; tier < load.tiers.size(); ++tier) {
    result["tiers"].push_back({{"name", cluster.tiers().names()[tier]},
                               {"nodes", nodes.states[tier]},
                               {"cores", load.tiers[tier].cores},
                               {"busy", load.tiers[tier].busy}});
  }
  result["results"] = {
      {"valid", nodes.valid}, {"invalid", nodes.invalid}, {"errors", nodes.errors}};
  result["flagged_nodes"] = nodes.flagged;
  result["screening"] = {
      {"periodic", cluster.setup().screening && cluster.setup().screening->is_periodic()},
      {"nodes", nodes.present},
      {"tested", nodes.tested},
      {"swept", nodes.swept},
      {"window_s", coverage_window(cluster) / core::seconds(1)},
      {"passed", nodes.controls_passed},
      {"failed", nodes.controls_failed}};
  result["credits"] = {{"held", credit_text(load.credits_held)},
                       {"unvested", credit_text(nodes.unvested)},
                       {"earned", credit_text(nodes.earned)},
                       {"staked", credit_text(nodes.staked)}};
  result["open_disputes"] = std::count_if(cluster.disputes().begin(), cluster.disputes().end(),
                                          [](const auto& one) { return !one.second.decided; });
  result["history"] = call.api.load_history.to_json(load, cluster.calendar());
  result.update(health_json(call));
  answer_with(call, std::move(result));
}

void call_network(Call&& call) {
  constexpr std::uint32_t recent_jobs = 1000;
  if (!demand_admin(call)) return;
  const Cluster& cluster = call.events.cluster();
  Agreements pairs;
  const std::uint32_t jobs = std::min(cluster.job_ids().count(), recent_jobs);
  std::uint32_t id = cluster.next_job().value;
  for (std::uint32_t seen = 0; seen < jobs; ++seen) {
    id = cluster.job_ids().at_most(id - 1);
    const JobRecord* const job = cluster.find(core::JobId{id});
    if (job != nullptr) add_agreements(pairs, *job);
  }
  Json result{{"jobs", jobs}, {"nodes", Json::array()}, {"links", Json::array()}};
  for (const NodeRecord& node : cluster.nodes()) {
    result["nodes"].push_back({{"name", node.node.name},
                               {"owner", node.node.owner},
                               {"site", node.node.site},
                               {"tier", node.node.tier},
                               {"state", service_state(call.backends, node)}});
  }
  for (const auto& [pair, counts] : pairs) {
    result["links"].push_back({{"a", pair.first.value},
                               {"b", pair.second.value},
                               {"agreed", counts.agreed},
                               {"differed", counts.differed}});
  }
  answer_with(call, std::move(result));
}

}  // namespace nexa::daemon
