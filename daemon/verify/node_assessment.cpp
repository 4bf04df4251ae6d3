#include "daemon/verify/node_assessment.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <string_view>

#include "base/text/rfc3339.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "daemon/state/owed_repeats.hpp"
#include "protocol/test_row.hpp"

namespace nexa::daemon {
namespace {

using Json = nlohmann::ordered_json;
using validator::Evidence;

constexpr std::string_view breaker_notice =
    "the circuit breaker of its tier is open, so it keeps working with replication";

std::string penalty_text(const Cluster& cluster, const validator::Quarantine& quarantine) {
  if (quarantine.why == validator::QuarantineReason::expelled) return "expelled";
  return "quarantined until " + until_text(cluster.calendar().confirmed_date_of(quarantine.until));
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

void assess_penalty(const Cluster& cluster, const NodeRecord& node,
                    const validator::NodeStanding& standing, Assessment& found) {
  const validator::Loss& fault = standing.attribution.fault;
  if (fault.evidence != Evidence::none && (node.quarantine || standing.attribution.spared)) {
    add_finding(found, "faulty", evidence_text(cluster, fault.evidence, fault.job));
  } else if (node.quarantine) {
    add_finding(found, "penalized",
                fmt::format("no confirmed fault (reason: {}, {} strikes)",
                            to_text(node.quarantine->why), standing.strikes.size()));
  }
  if (node.quarantine) {
    add_finding(found, "penalized", penalty_text(cluster, *node.quarantine));
  } else if (standing.attribution.spared) {
    add_finding(found, "faulty", breaker_notice);
  }
}

void assess_tests(const Cluster& cluster, const NodeRecord& node, Assessment& found) {
  const bool is_fenced = node.screening.fence.stage > FenceStage::noted;
  const auto tests = cluster.controls().accusing_tests(node, cluster.setup());
  if (!tests.empty()) {
    const auto conclusive = std::ranges::find_if(tests, [](const auto* test) {
      return test->failure && test->failure->result.is_conclusive;
    });
    const bool has_proof = conclusive != tests.end();
    add_finding(found, has_proof && is_fenced ? "faulty" : "suspect",
                accusation_text(has_proof ? **conclusive : *tests.front()) +
                    (tests.size() == 1
                         ? ""
                         : fmt::format(", and {} more", base::counted(tests.size() - 1, "test"))));
  }
  if (!is_fenced) return;
  if (const CheckRecord* const check = owed_check(cluster, node.screening)) {
    const bool is_proven = check->outcome == validator::checks::Outcome::wrong &&
                           check->nodes.size() == 1 &&
                           has_failed_repeat(cluster, check->id, {node.id});
    add_finding(found, is_proven ? "faulty" : "suspect",
                "has yet to pass a repeat of Slurm job " + check->job.slurm_name());
  } else if (const JobRecord* const job = owed_job(cluster, node.screening)) {
    add_finding(found, "suspect", fmt::format("has yet to pass a repeat of job {}", job->id.value));
  }
}

/// A fault that only real programs show passes the control jobs.
void assess_estimate(const Cluster& cluster, const NodeRecord& node, Assessment& found) {
  const validator::checks::CheckHistory& history = cluster.checks().history();
  const validator::evidence::NodeEstimate& estimate = history.estimates().of(node.id);
  const auto wrong_in = history.node(node.id).wrong_in;
  // The validator has named a single lost vote already.
  if (estimate.is_suspect && (estimate.wrong_jobs.size() != 1 || estimate.record_score > 0)) {
    add_finding(found, "suspect", estimate_text(cluster, node));
  } else if (wrong_in && found.evidence.empty()) {
    add_finding(found, "suspect", evidence_text(cluster, Evidence::outvoted, *wrong_in));
  }
}

}  // namespace

std::string evidence_text(const Cluster& cluster, Evidence evidence, core::JobId job) {
  if (validator::checks::is_check(job)) {
    const CheckRecord* const check = cluster.checks().find(job);
    return check != nullptr ? "outvoted in the check of Slurm job " + check->job.slurm_name()
                            : "outvoted in a check that is no longer stored";
  }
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

std::string estimate_text(const Cluster& cluster, const NodeRecord& node) {
  const validator::evidence::NodeEstimates& estimates = cluster.checks().history().estimates();
  const std::vector<core::JobId>& wrong = estimates.of(node.id).wrong_jobs;
  std::vector<std::string> parts;
  if (!wrong.empty()) {
    const CheckRecord* const check = cluster.checks().find(wrong.back());
    parts.push_back(
        fmt::format("took part in {}, last in {}", base::counted(wrong.size(), "wrong result"),
                    check != nullptr ? "the check of Slurm job " + check->job.slurm_name()
                                     : fmt::format("job {}", wrong.back().value)));
  }
  const auto finding = estimates.findings().find(node.id);
  if (finding != estimates.findings().end()) {
    parts.push_back(finding->second.text.empty()
                        ? "jobs fail or run slowly there more often than elsewhere"
                        : finding->second.text);
  }
  return fmt::format("{}", fmt::join(parts, "; "));
}

Assessment assessment_of(const Cluster& cluster, const NodeRecord& node,
                         const std::string& viewer) {
  const validator::NodeStanding standing =
      cluster.coordinator().validator().standing(node.id).value();
  const validator::AttributionStanding& known = standing.attribution;
  Assessment found;
  found.breaker_open = known.spared && !node.quarantine;
  assess_penalty(cluster, node, standing, found);
  if (known.suspect && found.evidence.empty()) {
    if (!known.losses.empty()) {
      const validator::Loss& last = known.losses.back();
      const std::size_t earlier = known.losses.size() - 1;
      add_finding(found, "suspect",
                  evidence_text(cluster, last.evidence, last.job) +
                      (earlier == 0 ? "" : fmt::format(", and {} earlier", earlier)));
    }
    add_finding(found, "suspect",
                fmt::format("control jobs still to pass: {}", known.controls_owed));
  }
  if (const auto* const test = failed_test_of(node, cluster.setup().controls))
    add_finding(found, "suspect", "has yet to pass the site's test " + test->file.value);
  assess_tests(cluster, node, found);
  assess_estimate(cluster, node, found);
  for (const core::UserId submitter : known.kept_off) {
    const std::string name = cluster.submitter_name(submitter);
    add_finding(found, "kept_off",
                fmt::format("gets no replicas of {}, whose jobs it lost repeatedly",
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
                "earlier fault: " + evidence_text(cluster, known.fault.evidence, known.fault.job));
  }
  return found;
}

std::string until_text(core::Time date) {
  return base::utc_text(
      core::Time{std::chrono::ceil<std::chrono::seconds>(date.time_since_epoch())});
}

Json assessment_json(const Cluster& cluster, const NodeRecord& node, const std::string& viewer) {
  const Assessment found = assessment_of(cluster, node, viewer);
  Json json;
  json["assessment"] = {
      {"status", found.status}, {"evidence", found.evidence}, {"breaker_open", found.breaker_open}};
  if (const core::Time wrong =
          found.evidence.empty() ? core::never : first_wrong_result(cluster, node);
      wrong != core::never)
    json["assessment"]["wrong_since_us"] = cluster.calendar().date_us(wrong);
  const NodeScreening& screening = node.screening;
  json["controls"] = {{"passed", screening.passed},
                      {"failed", screening.failed},
                      {"inconclusive", screening.inconclusive}};
  if (!screening.last_problem.empty()) json["controls"]["problem"] = screening.last_problem;
  if (!screening.last_summary.empty()) json["controls"]["summary"] = screening.last_summary;
  if (const auto& estimates = cluster.checks().history().estimates();
      estimates.all().contains(node.id)) {
    json["estimate"] = {
        {"score",
         base::decimal_text(static_cast<std::int64_t>(10 * estimates.of(node.id).score()), 1)},
        {"evidence", estimate_text(cluster, node)}};
  }
  if (screening.last_clean != core::Time{}) {
    json["controls"]["last_clean_us"] = cluster.calendar().date_us(screening.last_clean);
  }
  if (screening.last_fault != core::Time{}) {
    json["controls"]["last_fault_us"] = cluster.calendar().date_us(screening.last_fault);
    json["controls"]["doubted_since_us"] = cluster.calendar().date_us(screening.doubted_since);
  }
  if (screening.fence.stage != FenceStage::none) {
    json["fence"] = {
        {"stage", fence_stage_names.at(static_cast<std::size_t>(screening.fence.stage))},
        {"since_us", cluster.calendar().date_us(screening.fence.since)},
        {"job", screening.fence.evidence.value},
        {"reason", screening.fence.reason}};
  }
  if (screening.pardon) {
    json["pardon"] = {{"time_us", cluster.calendar().date_us(screening.pardon->time)},
                      {"by", screening.pardon->by},
                      {"reason", screening.pardon->reason},
                      {"refund", base::to_text(screening.pardon->refund)}};
  }
  return json;
}

Json tests_json(const Cluster& cluster, const NodeRecord& node) {
  Json tests = Json::array();
  for (const auto& [name, record] : cluster.controls().tests.of(node.id)) {
    Json& row = tests.emplace_back(protocol::test_row(record.last.result));
    row["job"] = record.last.job.value;
    row["time_us"] = cluster.calendar().date_us(record.last.time);
    if (record.accuses()) row["accusation"] = accusation_text(record);
  }
  return tests;
}

}  // namespace nexa::daemon
