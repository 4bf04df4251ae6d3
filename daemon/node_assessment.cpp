#include "daemon/node_assessment.hpp"

#include <fmt/format.h>

#include <chrono>
#include <string_view>
#include <utility>
#include <vector>

#include "io/rfc3339.hpp"
#include "io/values.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;
using validator::Evidence;

constexpr std::string_view breaker_notice =
    "the circuit breaker of its tier is open, so it keeps working with replication";

std::string evidence_text(Evidence evidence, core::JobId job) {
  switch (evidence) {
    case Evidence::outvoted:
      return fmt::format("outvoted in job {}", job.value);
    case Evidence::failed_alone:
      return fmt::format("failed in job {}, where other nodes succeeded", job.value);
    case Evidence::bad_proof:
      return fmt::format("invalid signature or commitment in job {}", job.value);
    case Evidence::wrong_control:
      return fmt::format("wrong answer to control job {}", job.value);
    case Evidence::failed_controls:
      return fmt::format("several control jobs in a row failed, the last was job {}", job.value);
    case Evidence::mismatch_rate:
      return fmt::format("outvoted far more often than other nodes, last in job {}", job.value);
    case Evidence::none:
      break;
  }
  return "on probation";
}

std::string penalty_text(const validator::Quarantine& quarantine) {
  if (quarantine.why == validator::QuarantineReason::expelled) return "expelled";
  return "quarantined until " + until_text(quarantine.until);
}

/// One word, and the sentences that support it.
struct Assessment {
  std::string_view status = "ok";
  std::vector<std::string> evidence;

  /// The first finding gives the status.
  void add(std::string_view finding, std::string text) {
    if (evidence.empty()) status = finding;
    evidence.push_back(std::move(text));
  }
};

void assess_penalty(const NodeRecord& node, const validator::NodeStanding& standing,
                    Assessment& found) {
  const validator::Loss& fault = standing.attribution.fault;
  if (fault.evidence != Evidence::none && (node.quarantine || standing.attribution.spared)) {
    found.add("faulty", evidence_text(fault.evidence, fault.job));
  } else if (node.quarantine) {
    found.add("penalized", fmt::format("no confirmed fault (reason: {}, {} strikes)",
                                       to_text(node.quarantine->why), standing.strikes.size()));
  }
  if (node.quarantine) {
    found.add("penalized", penalty_text(*node.quarantine));
  } else if (standing.attribution.spared) {
    found.add("faulty", std::string(breaker_notice));
  }
}

Assessment assess(const Cluster& cluster, const NodeRecord& node,
                  const validator::NodeStanding& standing, const std::string& viewer) {
  const validator::AttributionStanding& known = standing.attribution;
  Assessment found;
  assess_penalty(node, standing, found);
  if (known.suspect && found.evidence.empty()) {
    if (!known.losses.empty()) {
      const validator::Loss& last = known.losses.back();
      const std::size_t earlier = known.losses.size() - 1;
      found.add("suspect", evidence_text(last.evidence, last.job) +
                               (earlier == 0 ? "" : fmt::format(", and {} earlier", earlier)));
    }
    found.add("suspect", fmt::format("control jobs still to pass: {}", known.controls_owed));
  }
  for (const core::UserId submitter : known.kept_off) {
    const std::string name = cluster.submitter_name(submitter);
    found.add("kept_off", fmt::format("kept off the jobs of {}, where it lost repeatedly",
                                      viewer.empty() || viewer == name ? name : "another user"));
  }
  if (known.fault.evidence != Evidence::none && !node.quarantine && !known.spared) {
    found.add("released", "earlier fault: " + evidence_text(known.fault.evidence, known.fault.job));
  }
  return found;
}

}  // namespace

std::string until_text(core::Time time) {
  return io::utc_text(core::Time{std::chrono::ceil<std::chrono::seconds>(time.time_since_epoch())});
}

Json assessment_json(const Cluster& cluster, const NodeRecord& node, const std::string& viewer) {
  Json json = Json::object();
  if (const auto standing = cluster.coordinator().validator().standing(node.id)) {
    const Assessment found = assess(cluster, node, *standing, viewer);
    json["assessment"] = {{"status", found.status},
                          {"evidence", fmt::format("{}", fmt::join(found.evidence, "; "))},
                          {"breaker_open", standing->attribution.spared && !node.quarantine}};
  }
  const NodeScreening& screening = node.screening;
  json["controls"] = {{"passed", screening.passed},
                      {"failed", screening.failed},
                      {"inconclusive", screening.inconclusive}};
  if (!screening.last_problem.empty()) json["controls"]["problem"] = screening.last_problem;
  if (screening.pardon) {
    json["pardon"] = {{"time_us", screening.pardon->time.time_since_epoch().count()},
                      {"by", screening.pardon->by},
                      {"reason", screening.pardon->reason},
                      {"refund", io::to_text(screening.pardon->refund)}};
  }
  return json;
}

std::string assessed_text(const Cluster& cluster, const validator::NodeAssessed& assessed) {
  const NodeRecord& node = cluster.nodes()[assessed.node.value];
  const std::string& name = node.node.name;
  const std::string evidence = evidence_text(assessed.evidence, assessed.job);
  const std::string submitter = cluster.submitter_name(assessed.submitter);
  switch (assessed.status) {
    case validator::NodeStatus::suspect:
      return fmt::format("node {} is suspect: {}{}", name, evidence,
                         submitter.empty() ? "" : " (submitted by " + submitter + ')');
    case validator::NodeStatus::cleared:
      return fmt::format("node {} is cleared of suspicion", name);
    case validator::NodeStatus::kept_off:
      return fmt::format("node {} is kept off the jobs of {}: repeatedly lost there; {}", name,
                         submitter, evidence);
    case validator::NodeStatus::faulty:
      return fmt::format("node {} is faulty: {}{}", name, evidence,
                         node.quarantine ? "; " + penalty_text(*node.quarantine) : "");
    case validator::NodeStatus::spared:
      return fmt::format("node {} is faulty: {}; {}; look for a common cause, or drain it", name,
                         evidence, breaker_notice);
    case validator::NodeStatus::pardoned:
      break;
  }
  const PardonRecord pardon = node.screening.pardon.value_or(PardonRecord{});
  return fmt::format("node {} is pardoned by {}, {} credits refunded: {}", name, pardon.by,
                     io::to_text(pardon.refund), pardon.reason);
}

}  // namespace nexa::daemon
