// Control jobs, screening on request, and pardons.

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/text/values.hpp"
#include "core/assert.hpp"
#include "daemon/state/cluster.hpp"
#include "protocol/control_job.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

core::Error unknown_node(const std::string& name) {
  return core::make_error(core::ErrorCode::not_found, "unknown node '" + name + '\'',
                          "'nexa node list' shows all nodes");
}

JobPlan control_plan(const ControlAsked& fact, const NodeRecord& node, const std::string& cluster) {
  JobPlan plan;
  plan.rules.target_nresults = 1;
  plan.rules.min_quorum = 1;
  plan.rules.distinct = validator::distinct_machine;
  plan.request = request_of(fact.description);
  plan.request.tiers = core::TierMask{1} << node.spec.tier.value;
  // The built-in job asks for a generous amount, and must fit every node.
  plan.request.per_slot.memory_kib =
      std::min(plan.request.per_slot.memory_kib, node.spec.capacity.memory_kib);
  plan.limit = fact.description.time_limit + hand_over_time;
  plan.contract = contract_text(cluster, fact.job, fact.user, fact.description, plan.rules);
  plan.contract_digest = base::sha256(plan.contract);
  return plan;
}

std::string control_problem(const JobRecord& job) {
  if (!job.withdrawn.empty()) return job.withdrawn;
  if (job.replicas.empty()) return job.refused.empty() ? "it could not be started" : job.refused;
  const ReplicaRecord& replica = job.replicas.back();
  if (replica.lost) return replica.lost->message;
  if (replica.digest) return "wrong answer";
  return replica.problem.empty() ? "it did not finish in time" : replica.problem;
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

}  // namespace

std::string Cluster::submitter_name(core::UserId user) const {
  const auto found = std::find_if(users_.begin(), users_.end(),
                                  [&](const auto& known) { return known.second == user; });
  return found == users_.end() ? std::string() : found->first;
}

// --- control jobs

void Cluster::on(const validator::ControlWanted& wanted, core::Time /*now*/) {
  controls_.wanted.push_back(wanted.node);
}

Result<void> Cluster::on(const ControlAsked& fact, core::Time now) {
  const NodeRecord* node = find_node(fact.node);
  if (node == nullptr) return unknown_node(fact.node);
  const auto wanted = std::find(controls_.wanted.begin(), controls_.wanted.end(), node->id);
  if (wanted == controls_.wanted.end() || fact.job != next_job()) {
    return core::make_error(core::ErrorCode::conflict,
                            "no such control job was requested for node '" + fact.node + '\'');
  }
  controls_.wanted.erase(wanted);
  last_job_ = fact.job.value;
  JobRecord& job = jobs_[fact.job];
  job.id = fact.job;
  job.user = fact.user;
  job.description = fact.description;
  job.plan = control_plan(fact, *node, setup_.name);
  job.submitted = now;
  job.control = ControlRecord{.node = node->id, .answer = fact.answer};
  if (takes_whole_node(job)) nodes_[node->id.value].screening.last_screening = now;
  coordinator_->submit({.job = {.id = job.id,
                                .user = {},
                                .submit = now,
                                .time_limit = job.plan.limit,
                                .request = job.plan.request},
                        .rules = job.plan.rules,
                        .value = {},
                        .comparator = validator::ComparatorKind::exact,
                        .job_class = {},
                        .program = {},
                        .control_of = node->id},
                       now);
  return {};
}

bool Cluster::excuses_control(JobRecord& job, const ReplicaRecord& replica, core::Time now) {
  if (!job.control || job.decided || replica.digest == job.control->answer) return false;
  const bool crashed = replica.lost && replica.lost->ending == coordinator::ReplicaEnding::error;
  if (protocol::control_seed_of(job.description.command)) {
    // The kernels have no exit status. An older nexad looks for a program of that name.
    if (!crashed || replica.lost->how != "exit_status") return false;
    job.withdrawn = "the node's nexad is too old to run the built-in control job";
  } else {
    if (controls_.confirmed.contains(job.control->answer)) return false;
    if (!crashed && !replica.digest) return false;
    job.withdrawn = "no node has reproduced the digest of the control job '" +
                    job.description.name + "' yet, so check it in the cluster file; here " +
                    (crashed ? replica.lost->message
                             : "the result has the digest " + core::to_hex(*replica.digest));
  }
  coordinator_->cancel(job.id, now);
  return true;
}

void Cluster::count_control(const JobRecord& job) {
  NodeScreening& screening = nodes_[job.control->node.value].screening;
  if (job.phase() == JobPhase::accepted) {
    ++screening.passed;
    if (takes_whole_node(job)) screening.last_clean = job.replicas.back().started;
    if (!protocol::control_seed_of(job.description.command))
      controls_.confirmed.insert(job.control->answer);
    return;
  }
  const bool has_failed = job.phase() == JobPhase::failed;
  ++(has_failed ? screening.failed : screening.inconclusive);
  screening.last_problem =
      "control job " + std::to_string(job.id.value) + ": " + control_problem(job);
}

Result<void> Cluster::on(const ScreeningAsked& fact, core::Time now) {
  const NodeRecord* node = find_node(fact.node);
  if (node == nullptr) return unknown_node(fact.node);
  coordinator_->tell(validator::ScreeningRequested{node->id}, now);
  return {};
}

// --- conclusions

void Cluster::on(const validator::NodeAssessed& assessed, core::Time /*now*/) {
  note_reputation(assessed.node);
  if (assessed.status == validator::NodeStatus::pardoned) {
    nodes_[assessed.node.value].quarantine.reset();
  }
}

Result<void> Cluster::on(const NodeFenced& fact, core::Time now) {
  const NodeRecord* found = find_node(fact.node);
  if (found == nullptr) return unknown_node(fact.node);
  NodeRecord& node = nodes_[found->id.value];
  // A retest that is requested again still counts if it has already begun.
  const NodeFence& before = node.screening.fence;
  const core::Time since =
      before.stage == fact.stage && before.evidence == fact.evidence ? before.since : now;
  node.screening.fence = {fact.stage, since, fact.evidence, fact.reason};
  if (fact.stage != FenceStage::testing) return {};
  // A quarantined node gets no control job. The host keeps other replicas off it until it passes.
  if (node.quarantine) coordinator_->tell(validator::NodePardoned{node.id}, now);
  step(now);
  coordinator_->tell(validator::ScreeningRequested{node.id}, now);
  return put_up_stake(node, now);
}

Result<void> Cluster::on(const PardonGranted& fact, core::Time now) {
  const NodeRecord* found = find_node(fact.node);
  if (found == nullptr) return unknown_node(fact.node);
  NodeRecord& node = nodes_[found->id.value];
  // Only what is missing: the end of a quarantine restores the stake too.
  const core::Credits refund = missing_stake(node);
  if (auto done = put_up_stake(node, now, ledger::Reason::refund); !done) return done;
  node.screening.pardon =
      PardonRecord{.time = now, .by = fact.by, .reason = fact.reason, .refund = refund};
  ledger_.note(pardon_note(node), now);
  watch_stakes(now);
  coordinator_->tell(validator::NodePardoned{node.id}, now);
  return {};
}

}  // namespace nexa::daemon
