#include "daemon/tasks/job_assurance.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "formats/job/output_patterns.hpp"
#include "verify/attest/assurance.hpp"
#include "verify/attest/excused_files.hpp"

namespace nexa::daemon {
namespace {

bool ran_on_node(const ReplicaRecord& replica, core::NodeId node) {
  const auto& others = replica.other_nodes;
  return replica.node == node || std::find(others.begin(), others.end(), node) != others.end();
}

/// The first verdict numbers the fault domains of its votes. Later replicas are placed apart.
bool are_independent(const ReplicaRecord& a, const ReplicaRecord& b) {
  const bool both_voted = a.verdict.class_number != 0 && b.verdict.class_number != 0;
  if (both_voted && a.verdict.domain == b.verdict.domain) return false;
  return !ran_on_node(a, b.node) &&
         std::none_of(b.other_nodes.begin(), b.other_nodes.end(),
                      [&](core::NodeId node) { return ran_on_node(a, node); });
}

std::uint32_t count_confirmations(const JobRecord& job, const ReplicaRecord& result) {
  std::vector<const ReplicaRecord*> apart{&result};
  for (const ReplicaRecord& other : job.replicas) {
    // A tie-break confirms only what the others dispute.
    if (is_experiment(other.purpose) && apart.size() >= std::max(2U, job.plan.rules.min_quorum))
      continue;
    if (other.agrees() && std::all_of(apart.begin(), apart.end(), [&](const ReplicaRecord* one) {
          return are_independent(*one, other);
        })) {
      apart.push_back(&other);
    }
  }
  return static_cast<std::uint32_t>(apart.size() - 1);
}

bool was_found_equal(const ReplicaRecord& a, const ReplicaRecord& b) {
  return std::any_of(a.comparisons.begin(), a.comparisons.end(), [&](const ResultComparison& one) {
    return one.other == b.replica && one.equal;
  });
}

/// An audit that differs leaves the verdict in place if no further replica can decide.
bool is_contradicted(const JobRecord& job, const ReplicaRecord& result) {
  return std::any_of(job.replicas.begin(), job.replicas.end(), [&](const ReplicaRecord& other) {
    const bool is_evidence = other.digest && other.purpose != validator::Purpose::rerun &&
                             !is_experiment(other.purpose) &&
                             other.verdict.state != validator::ReplicaState::invalid &&
                             !differs_harmlessly(other.verdict.ground) &&
                             other.verdict.ground != validator::Ground::expelled;
    return is_evidence && other.digest != result.digest && !was_found_equal(other, result) &&
           !was_found_equal(result, other);
  });
}

/// Whether a comparison of an accepted result has this flag.
bool has_agreed_with(const JobRecord& job, bool ResultComparison::*flag) {
  return std::ranges::any_of(job.replicas, [&](const ReplicaRecord& replica) {
    return replica.agrees() && std::ranges::any_of(replica.comparisons, flag);
  });
}

}  // namespace

core::Assurance assurance_of(const JobRecord& job, core::ReplicaId replica) {
  if (job.canonical().value == 0) return {.reason = "no result was accepted"};
  const ReplicaRecord* const result = job.find(replica);
  if (result == nullptr || !result->agrees()) {
    return {.reason = "this replica was not accepted"};
  }
  const std::vector<core::JobOutput>& outputs = job.description.outputs;
  // Without outputs, the exit status is the result.
  if (!outputs.empty() &&
      std::none_of(outputs.begin(), outputs.end(), [](const auto& one) { return one.compare; })) {
    return {.reason = "the job compares none of its outputs"};
  }
  const bool has_known_answer = job.decided->rule == validator::Rule::known_answer;
  const std::uint32_t others = has_known_answer ? 1 : count_confirmations(job, *result);
  if (others == 0) {
    if (is_contradicted(job, *result)) return {.reason = "another result differs, and none agrees"};
    return {.level = core::AssuranceLevel::node_record};
  }
  return {.level = has_agreed_with(job, &ResultComparison::has_unverified)
                       ? core::AssuranceLevel::partly
                       : core::AssuranceLevel::compared,
          .compared_with = others,
          .partial = !unverified_parts(job).empty()};
}

std::vector<verify::UnverifiedPart> unverified_parts(const JobRecord& job) {
  if (job.description.outputs.empty())
    return {{"stdout", "all content; only the exit status is compared"}};
  std::vector<verify::UnverifiedPart> parts;
  for (const core::JobOutput& output : job.description.outputs) {
    std::string part = formats::job::unverified_part(output);
    if (!part.empty()) parts.push_back({output.path, std::move(part)});
  }
  if (has_agreed_with(job, &ResultComparison::is_partial))
    parts.push_back(verify::excused_file("*"));
  return parts;
}

void add_assurance(nlohmann::ordered_json& json, const JobRecord& job, const Calendar& calendar) {
  if (!job.decided) return;
  json["assurance"] = verify::assurance_json(assurance_of(job, job.canonical()));
  if (const auto time = replaced_at(job)) json["replaced_us"] = calendar.date_us(*time);
}

}  // namespace nexa::daemon
