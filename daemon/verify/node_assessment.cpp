#include "daemon/verify/node_assessment.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string_view>

#include "base/text/rfc3339.hpp"
#include "base/text/values.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;
using validator::Evidence;

constexpr std::string_view breaker_notice =
    "the circuit breaker of its tier is open, so it keeps working with replication";

std::string penalty_text(const validator::Quarantine& quarantine) {
  if (quarantine.why == validator::QuarantineReason::expelled) return "expelled";
  return "quarantined until " + until_text(quarantine.until);
}

/// The first finding gives the status.
void add_finding(Assessment& found, std::string_view status, std::string_view text) {
  if (found.evidence.empty()) {
    found.status = status;
  } else {
    found.evidence += "; ";
  }
  found.evidence += text;
}

void assess_penalty(const NodeRecord& node, const validator::NodeStanding& standing,
                    Assessment& found) {
  const validator::Loss& fault = standing.attribution.fault;
  if (fault.evidence != Evidence::none && (node.quarantine || standing.attribution.spared)) {
    add_finding(found, "faulty", evidence_text(fault.evidence, fault.job));
  } else if (node.quarantine) {
    add_finding(found, "penalized",
                fmt::format("no confirmed fault (reason: {}, {} strikes)",
                            to_text(node.quarantine->why), standing.strikes.size()));
  }
  if (node.quarantine) {
    add_finding(found, "penalized", penalty_text(*node.quarantine));
  } else if (standing.attribution.spared) {
    add_finding(found, "faulty", breaker_notice);
  }
}

/// When a user's job was first found wrong on the node, if that still counts.
core::Time first_wrong_result(const Cluster& cluster, const NodeRecord& node) {
  const auto checked = cluster.checks().history().node(node.id);
  core::Time first = checked.wrong_in ? checked.wrong_since : core::never;
  const auto known = cluster.coordinator().validator().standing(node.id)->attribution;
  if (known.fault.evidence == Evidence::mismatch_rate) first = std::min(first, known.fault.time);
  for (const validator::Loss& loss : known.losses) {
    if (loss.evidence == Evidence::outvoted) first = std::min(first, loss.time);
  }
  return first;
}

}  // namespace

std::string evidence_text(Evidence evidence, core::JobId job) {
  if (validator::checks::is_check(job))
    return fmt::format("outvoted in check {}", job.value - validator::checks::first_check_id + 1);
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

Assessment assessment_of(const Cluster& cluster, const NodeRecord& node,
                         const std::string& viewer) {
  const validator::NodeStanding standing =
      cluster.coordinator().validator().standing(node.id).value();
  const validator::AttributionStanding& known = standing.attribution;
  Assessment found;
  found.breaker_open = known.spared && !node.quarantine;
  assess_penalty(node, standing, found);
  if (known.suspect && found.evidence.empty()) {
    if (!known.losses.empty()) {
      const validator::Loss& last = known.losses.back();
      const std::size_t earlier = known.losses.size() - 1;
      add_finding(found, "suspect",
                  evidence_text(last.evidence, last.job) +
                      (earlier == 0 ? "" : fmt::format(", and {} earlier", earlier)));
    }
    add_finding(found, "suspect",
                fmt::format("control jobs still to pass: {}", known.controls_owed));
  }
  if (const auto* const test = failed_test_of(node, cluster.setup().controls))
    add_finding(found, "suspect", "has yet to pass the site's test " + test->file.value);
  // A fault that only real programs show passes the control jobs.
  const auto wrong_in = cluster.checks().history().node(node.id).wrong_in;
  if (wrong_in && found.evidence.empty())
    add_finding(found, "suspect", evidence_text(Evidence::outvoted, *wrong_in));
  for (const core::UserId submitter : known.kept_off) {
    const std::string name = cluster.submitter_name(submitter);
    add_finding(found, "kept_off",
                fmt::format("kept off the jobs of {}, where it lost repeatedly",
                            viewer.empty() || viewer == name ? name : "another user"));
  }
  for (const validator::Loss& loss : known.kept_off_families) {
    add_finding(
        found, "kept_off",
        fmt::format(
            "kept off the program of job {}, on which it lost far more votes than other nodes",
            loss.job.value));
  }
  if (known.fault.evidence != Evidence::none && !node.quarantine && !known.spared) {
    add_finding(found, "released",
                "earlier fault: " + evidence_text(known.fault.evidence, known.fault.job));
  }
  return found;
}

std::string until_text(core::Time time) {
  return base::utc_text(
      core::Time{std::chrono::ceil<std::chrono::seconds>(time.time_since_epoch())});
}

Json assessment_json(const Cluster& cluster, const NodeRecord& node, const std::string& viewer) {
  const Assessment found = assessment_of(cluster, node, viewer);
  Json json;
  json["assessment"] = {
      {"status", found.status}, {"evidence", found.evidence}, {"breaker_open", found.breaker_open}};
  if (const core::Time wrong =
          found.evidence.empty() ? core::never : first_wrong_result(cluster, node);
      wrong != core::never)
    json["assessment"]["wrong_since_us"] = wrong.time_since_epoch().count();
  const NodeScreening& screening = node.screening;
  json["controls"] = {{"passed", screening.passed},
                      {"failed", screening.failed},
                      {"inconclusive", screening.inconclusive}};
  if (!screening.last_problem.empty()) json["controls"]["problem"] = screening.last_problem;
  if (screening.last_clean != core::Time{}) {
    json["controls"]["last_clean_us"] = screening.last_clean.time_since_epoch().count();
  }
  if (screening.fence.stage != FenceStage::none) {
    json["fence"] = {
        {"stage", fence_stage_names.at(static_cast<std::size_t>(screening.fence.stage))},
        {"since_us", screening.fence.since.time_since_epoch().count()},
        {"job", screening.fence.evidence.value},
        {"reason", screening.fence.reason}};
  }
  if (screening.pardon) {
    json["pardon"] = {{"time_us", screening.pardon->time.time_since_epoch().count()},
                      {"by", screening.pardon->by},
                      {"reason", screening.pardon->reason},
                      {"refund", base::to_text(screening.pardon->refund)}};
  }
  return json;
}

}  // namespace nexa::daemon
