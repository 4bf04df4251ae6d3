#include "daemon/state/screening.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/crypto/sha256.hpp"
#include "base/text/values.hpp"
#include "core/model/job_request.hpp"
#include "protocol/control_job.hpp"

namespace nexa::daemon {
namespace {

std::string control_problem(const JobRecord& job) {
  if (!job.withdrawn.empty()) return job.withdrawn;
  if (job.replicas.empty()) return job.refused.empty() ? "it could not be started" : job.refused;
  const ReplicaRecord& replica = job.replicas.back();
  if (replica.lost) return replica.lost->message;
  if (replica.digest) return "wrong answer";
  return replica.problem.empty() ? "it did not finish in time" : replica.problem;
}

/// A shell exits with 126 or 127 if it cannot run a program.
bool is_finding_of_site_test(const JobRecord& job) {
  if (job.replicas.empty() || protocol::control_seed_of(job.description.command)) return false;
  const ReplicaRecord& replica = job.replicas.back();
  return replica.digest ||
         (replica.lost && replica.lost->ending == coordinator::ReplicaEnding::error &&
          replica.lost->exit_status != 126 && replica.lost->exit_status != 127);
}

}  // namespace

const formats::ControlEntry* failed_test_of(const NodeRecord& node,
                                            const formats::ControlSettings& settings) {
  const auto found = std::ranges::find_if(settings.jobs, [&](const formats::ControlEntry& test) {
    return node.screening.failed_tests.contains(test.digest);
  });
  return found == settings.jobs.end() ? nullptr : &*found;
}

bool ControlState::take_wanted(core::NodeId node) {
  const auto found = std::find(wanted.begin(), wanted.end(), node);
  if (found == wanted.end()) return false;
  wanted.erase(found);
  return true;
}

bool ControlState::excuses(JobRecord& job, const ReplicaRecord& replica) const {
  if (!job.control || job.decided || replica.digest == job.control->answer) return false;
  const bool crashed = replica.lost && replica.lost->ending == coordinator::ReplicaEnding::error;
  if (protocol::control_seed_of(job.description.command)) {
    // The kernels have no exit status. An older nexad looks for a program of that name.
    if (!crashed || replica.lost->how != "exit_status") return false;
    job.withdrawn = "the node's nexad is too old to run the built-in control job";
  } else {
    if (confirmed.contains(job.control->answer)) return false;
    if (!crashed && !replica.digest) return false;
    job.withdrawn = "no node has reproduced the digest of the control job '" +
                    job.description.name + "' yet, so check it in the cluster file; here " +
                    (crashed ? replica.lost->message
                             : "the result has the digest " + core::to_hex(*replica.digest));
  }
  return true;
}

void ControlState::count(const JobRecord& job, NodeRecord& node,
                         const formats::ControlSettings& settings) {
  NodeScreening& screening = node.screening;
  if (job.phase() == JobPhase::accepted) {
    ++screening.passed;
    screening.failed_tests.erase(job.control->answer);
    if (takes_whole_node(job) && failed_test_of(node, settings) == nullptr)
      screening.last_clean = job.replicas.back().started;
    if (!protocol::control_seed_of(job.description.command)) confirmed.insert(job.control->answer);
    return;
  }
  const bool has_failed = job.phase() == JobPhase::failed;
  ++(has_failed ? screening.failed : screening.inconclusive);
  if (has_failed && is_finding_of_site_test(job))
    screening.failed_tests.insert(job.control->answer);
  screening.last_problem =
      "control job " + std::to_string(job.id.value) + ": " + control_problem(job);
}

JobPlan control_plan(const ControlAsked& fact, const NodeRecord& node, const std::string& cluster) {
  JobPlan plan;
  plan.rules.target_nresults = 1;
  plan.rules.min_quorum = 1;
  plan.rules.distinct = validator::distinct_machine;
  plan.request = core::request_of(fact.description);
  plan.request.tiers = core::TierMask{1} << node.spec.tier.value;
  // The built-in job asks for a generous amount, and must fit every node.
  plan.request.per_slot.memory_kib =
      std::min(plan.request.per_slot.memory_kib, node.spec.capacity.memory_kib);
  plan.limit = fact.description.time_limit + core::hand_over_time;
  plan.contract = contract_text(cluster, fact.job, fact.user, fact.description, plan.rules);
  plan.contract_digest = base::sha256(plan.contract);
  return plan;
}

NodeFence next_fence(const NodeFence& before, const NodeFenced& fact, core::Time now) {
  // A retest that is requested again still counts if it has already begun.
  const bool is_repeated = before.stage == fact.stage && before.evidence == fact.evidence;
  return {fact.stage, is_repeated ? before.since : now, fact.evidence, fact.reason};
}

ledger::Note pardon_note(const NodeRecord& node) {
  const PardonRecord& pardon = *node.screening.pardon;
  const std::string object = nlohmann::ordered_json{{"node", std::to_string(node.id.value)},
                                                    {"by", pardon.by},
                                                    {"reason", pardon.reason},
                                                    {"refund", base::to_text(pardon.refund)}}
                                 .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  return {.type = "pardon", .body = object.substr(1, object.size() - 2)};
}

}  // namespace nexa::daemon
