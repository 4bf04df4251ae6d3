#include "daemon/screening/node_log.hpp"

#include <spdlog/spdlog.h>

#include <set>

#include <utility>
#include "base/text/values.hpp"
#include "daemon/state/effective_node.hpp"
#include "daemon/verify/node_assessment.hpp"

namespace nexa::daemon {

void NodeLog::update(const Cluster& cluster) {
  if (cluster.time() == updated_) return;
  updated_ = cluster.time();
  // Assessing every node after every event would slow down a large cluster.
  const bool is_full_pass = updated_ >= next_full_pass_;
  if (is_full_pass) next_full_pass_ = updated_ + core::seconds(1);
  const std::set<core::NodeId> wanted(cluster.controls().wanted.begin(),
                                      cluster.controls().wanted.end());
  for (const NodeRecord& node : cluster.nodes()) {
    if (node.id.value == nodes_.size()) nodes_.emplace_back().screening = node.screening;
    Logged& logged = nodes_[node.id.value];
    const bool may_have_changed = logged.status != "ok" || node.quarantine ||
                                  node.screening.failed != logged.screening.failed ||
                                  wanted.contains(node.id);
    if (is_full_pass ||
        std::exchange(logged.screening.passed, node.screening.passed) != node.screening.passed)
      log_shortfall(cluster, node, logged);
    log_events(node, logged);
    if (is_full_pass || may_have_changed) log_assessment(cluster, node, logged);
  }
}

void NodeLog::log_events(const NodeRecord& node, Logged& logged) {
  const NodeScreening& current = node.screening;
  NodeScreening& before = logged.screening;
  if (current.failed != before.failed || current.inconclusive != before.inconclusive) {
    spdlog::warn("screening of node {} {}: {}", node.node.name,
                 current.failed != before.failed ? "failed" : "is inconclusive",
                 current.last_problem);
    before.failed = current.failed;
    before.inconclusive = current.inconclusive;
  }
  if (current.pardon && (!before.pardon || before.pardon->time != current.pardon->time)) {
    spdlog::info("node {} is pardoned by {}, {} credits refunded: {}", node.node.name,
                 current.pardon->by, base::to_text(current.pardon->refund), current.pardon->reason);
    before.pardon = current.pardon;
    logged.status = "ok";
    logged.evidence.clear();
  }
}

void NodeLog::log_shortfall(const Cluster& cluster, const NodeRecord& node, Logged& logged) {
  const std::string why = shortfall_text(cluster, node);
  const std::string tier = why.empty() ? "" : node.node.tier;
  if (std::exchange(logged.short_as, tier) == tier) return;
  if (why.empty()) return spdlog::info("node {} is no longer degraded", node.node.name);
  spdlog::warn("node {} is degraded, and has the tier {}: {}", node.node.name, tier, why);
}

void NodeLog::log_assessment(const Cluster& cluster, const NodeRecord& node, Logged& logged) {
  const Assessment found = assessment_of(cluster, node, {});
  // The evidence of a suspect changes with each control job that it passes.
  const bool is_same = found.status == logged.status &&
                       (found.status == "suspect" || found.evidence == logged.evidence);
  if (is_same) return;
  logged.status = found.status;
  logged.evidence = found.evidence;
  if (found.status == "ok") return spdlog::info("node {} is cleared", node.node.name);
  spdlog::log(found.breaker_open ? spdlog::level::err : spdlog::level::warn, "node {} is {}: {}",
              node.node.name, found.status, found.evidence);
}

}  // namespace nexa::daemon
