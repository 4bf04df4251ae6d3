#include "daemon/state/screening.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/crypto/sha256.hpp"
#include "base/text/values.hpp"
#include "base/text/words.hpp"
#include "core/model/job_request.hpp"
#include "protocol/control_job.hpp"

namespace nexa::daemon {
namespace {

using core::TestOutcome;

std::span<const core::TestResult> results_of(const JobRecord& job) {
  if (!job.control->tests || !job.control->reading) return {};
  return job.control->reading->tests;
}

/// A conclusive one if there is any. Null if no test has failed.
const core::TestResult* failure_in(const JobRecord& job) {
  const auto results = results_of(job);
  auto found = std::ranges::find_if(results, &core::TestResult::is_conclusive);
  if (found == results.end())
    found = std::ranges::find(results, TestOutcome::failed, &core::TestResult::outcome);
  return found == results.end() ? nullptr : &*found;
}

std::string failure_text(const core::TestResult& result) {
  return fmt::format("failed {}: {}", test_text(result), result.detail);
}

/// A node may never have had a BLAS or an OpenCL driver, but the site has asked for its own tests.
const core::TestResult* missing_test_in(const JobRecord& job,
                                        const validator::evidence::TestBook::Records& past) {
  for (const core::TestResult& result : results_of(job)) {
    const bool is_optional = result.name != "basic" &&
                             std::ranges::count(core::builtin_tests, result.name) != 0 &&
                             !past.at(result.name).has_passed;
    if (result.outcome == TestOutcome::not_run && !is_optional) return &result;
  }
  return nullptr;
}

std::string not_run_text(const core::TestResult& result) {
  return fmt::format("the test {} could not run: {}", result.name, result.detail);
}

/// What still speaks against a node after a control job with the right answer.
struct OpenAccusation {
  bool has_failed = false;  ///< otherwise the job has not run the test that accuses
  std::string text{};       ///< empty: nothing
};

OpenAccusation open_accusation(const JobRecord& job,
                               std::span<const validator::evidence::TestRecord* const> accusing) {
  if (const core::TestResult* const failure = failure_in(job))
    return {true, failure_text(*failure)};
  if (!job.control->tests || accusing.empty()) return {};
  const validator::evidence::TestRecord& record = *accusing.front();
  const bool is_of_this_job = record.last.job == job.id;
  if (is_of_this_job && record.last.result.outcome == TestOutcome::not_run)
    return {false, not_run_text(record.last.result)};
  if (is_of_this_job && !record.failure) return {true, accusation_text(record)};
  return {false,
          fmt::format("the test {} has not run on all cores or GPUs", record.last.result.name)};
}

std::string summary_of(const JobRecord& job) {
  if (!job.control->tests) return {};
  if (results_of(job).empty()) return "its nexad is too old for the tests of all cores";
  std::vector<std::string> not_run;
  for (const core::TestResult& result : results_of(job)) {
    if (result.outcome == TestOutcome::not_run) not_run.push_back(result.name);
  }
  return fmt::format("{} passed{}{}{}",
                     base::counted(results_of(job).size() - not_run.size(), "test"),
                     job.control->tests->has_whole_node ? "" : " on one core of the busy node",
                     not_run.empty() ? "" : "; could not run: ", fmt::join(not_run, ", "));
}

std::string control_problem(const JobRecord& job) {
  if (!job.withdrawn.empty()) return job.withdrawn;
  if (job.replicas.empty()) return job.refused.empty() ? "it could not be started" : job.refused;
  const ReplicaRecord& replica = job.replicas.back();
  if (replica.lost) return replica.lost->message;
  if (const core::TestResult* const failure = failure_in(job)) return failure_text(*failure);
  if (replica.digest) return "wrong answer";
  return replica.problem.empty() ? "it did not finish in time" : replica.problem;
}

bool is_job_file(const JobRecord& job) {
  return job.control->repeats == core::JobId{} &&
         !protocol::control_seed_of(job.description.command);
}

/// A shell exits with 126 or 127 if it cannot run a program.
bool is_finding_of_site_test(const JobRecord& job) {
  if (job.replicas.empty() || !is_job_file(job)) return false;
  const ReplicaRecord& replica = job.replicas.back();
  return replica.digest ||
         (replica.lost && replica.lost->ending == coordinator::ReplicaEnding::error &&
          replica.lost->exit_status != 126 && replica.lost->exit_status != 127);
}

/// The results of the tests are lost with the node. The failure is booked under the test that every
/// screening has, so only a screening that the node survives clears it. It may be a power cut.
std::optional<core::TestResult> node_failure_in(const JobRecord& job) {
  if (!job.control->tests || !job.control->tests->has_whole_node || job.replicas.empty())
    return std::nullopt;
  const auto& lost = job.replicas.back().lost;
  if (!lost || lost->how != "node_fail") return std::nullopt;
  return core::TestResult{.name = "basic",
                          .outcome = TestOutcome::failed,
                          .detail = "the node went down in this or a later test"};
}

}  // namespace

const formats::ControlEntry* failed_test_of(const NodeRecord& node,
                                            const formats::ControlSettings& settings) {
  const auto found = std::ranges::find_if(settings.jobs, [&](const formats::ControlEntry& test) {
    return node.screening.failed_tests.contains(test.digest);
  });
  return found == settings.jobs.end() ? nullptr : &*found;
}

formats::TestedNode as_tested(const NodeRecord& node) {
  return {node.node.name, node.node.capacity.memory_kib, node.as_declared().capacity.gpus};
}

std::string test_text(const core::TestResult& result) {
  return "the test " + result.name + (result.place.empty() ? "" : " on " + result.place);
}

std::string accusation_text(const validator::evidence::TestRecord& record) {
  if (record.failure) return failure_text(record.failure->result);
  return "like nodes agree on another result of the test " + record.last.result.name;
}

void end_retest(NodeScreening& screening, bool has_failed, std::string problem, core::Time now) {
  ++(has_failed ? screening.failed : screening.inconclusive);
  screening.last_problem = std::move(problem);
  screening.retest_ended = now;
  screening.is_retest_blocked = false;
  screening.blocked_repeat = {};
}

std::vector<const validator::evidence::TestRecord*> ControlState::accusing_tests(
    const NodeRecord& node, const formats::ClusterFile& setup) const {
  std::vector<const validator::evidence::TestRecord*> found;
  for (const auto& [name, record] : tests.of(node.id)) {
    if (record.accuses() &&
        is_planned(setup.screening.value_or(formats::ScreeningSettings{}), as_tested(node), name))
      found.push_back(&record);
  }
  return found;
}

void ControlState::take_wanted(core::NodeId node) {
  requested.erase(node);
  std::erase(wanted, node);
}

bool ControlState::excuses(JobRecord& job, const ReplicaRecord& replica) const {
  if (!job.control || job.decided || replica.digest == job.control->answer) return false;
  const bool crashed = replica.lost && replica.lost->ending == coordinator::ReplicaEnding::error;
  if (protocol::control_seed_of(job.description.command)) {
    // The kernels have no exit status. An older nexad looks for a program of that name.
    if (!crashed || replica.lost->how != "exit_status") return false;
    job.withdrawn = "the node's nexad is too old to run the built-in control job";
  } else {
    if (!is_job_file(job) || confirmed.contains(job.control->answer)) return false;
    if (!crashed && !replica.digest) return false;
    job.withdrawn = "no node has reproduced the digest of the control job '" +
                    job.description.name + "' yet, so check it in the cluster file; here " +
                    (crashed ? replica.lost->message
                             : "the result has the digest " + core::to_hex(*replica.digest));
  }
  return true;
}

/// The answer covers only the tests whose failure is conclusive.
void ControlState::count_right_answer(const JobRecord& job, NodeRecord& node,
                                      const formats::ClusterFile& setup,
                                      const RetestObstacle& obstacle) {
  NodeScreening& screening = node.screening;
  screening.failed_tests.erase(job.control->answer);
  std::erase(screening.owed_repeats, job.control->repeats);
  if (is_job_file(job)) confirmed.insert(job.control->answer);
  const bool is_retest = takes_whole_node(job) && job.description.name == protocol::retest_name;
  const formats::ControlEntry* const job_file = failed_test_of(node, setup.controls);
  const core::TestResult* const missing = missing_test_in(job, tests.of(node.id));
  auto [has_failed, problem] = open_accusation(job, accusing_tests(node, setup));
  if (problem.empty() && is_retest && job_file != nullptr)
    problem = fmt::format("the site's test {} does not fit the node", job_file->file.value);
  const bool is_untested = !problem.empty() && !has_failed;
  if (problem.empty() && is_retest) problem = obstacle.text;
  const bool is_clean = problem.empty() && (missing == nullptr || missing->name != "basic");
  if (is_clean && (is_retest || missing == nullptr) && takes_whole_node(job) && job_file == nullptr)
    screening.last_clean = job.replicas.back().started;
  if (problem.empty() && missing != nullptr) problem = not_run_text(*missing);
  if (problem.empty()) {
    ++screening.passed;
    screening.last_summary = summary_of(job);
    return;
  }
  problem = fmt::format("control job {}: {}", job.id.value, problem);
  if (is_retest && !is_clean) {
    const bool lacks_repeat = !has_failed && !is_untested && obstacle.repeat != core::JobId{};
    end_retest(screening, has_failed,
               problem + (is_untested || lacks_repeat ? "; a pardon waives that" : ""),
               job.decided->time);
    screening.is_retest_blocked = is_untested;
    if (lacks_repeat) screening.blocked_repeat = obstacle.repeat;
    return;
  }
  ++(has_failed ? screening.failed : screening.inconclusive);
  screening.last_problem = problem;
}

void ControlState::count(const JobRecord& job, NodeRecord& node, const formats::ClusterFile& setup,
                         const RetestObstacle& obstacle) {
  NodeScreening& screening = node.screening;
  if (!results_of(job).empty() && job.phase() != JobPhase::cancelled) {
    tests.add(node.id, results_of(job), job.control->tests->has_whole_node, job.id,
              job.decided->time);
  } else if (const auto failure = node_failure_in(job)) {
    // An open failure has its own demands on the screening that clears it.
    const auto open = tests.of(node.id).find(failure->name);
    if (open == tests.of(node.id).end() || !open->second.failure)
      tests.add(node.id, std::span(&*failure, 1), true, job.id, job.decided->time);
  }
  if (job.phase() == JobPhase::accepted) return count_right_answer(job, node, setup, obstacle);
  const bool has_failed = job.phase() == JobPhase::failed;
  ++(has_failed ? screening.failed : screening.inconclusive);
  if (has_failed && is_finding_of_site_test(job))
    screening.failed_tests.insert(job.control->answer);
  screening.last_problem =
      "control job " + std::to_string(job.id.value) + ": " + control_problem(job);
  const bool has_result = !job.replicas.empty() && job.replicas.back().digest;
  if (job.control->repeats != core::JobId{}) {
    screening.blocked_repeat = has_result ? core::JobId{} : job.control->repeats;
    if (!has_result) screening.last_problem += "; a pardon waives that repeat";
  }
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
