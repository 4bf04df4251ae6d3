// Checks of ordinary Slurm jobs.

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/text/values.hpp"
#include "daemon/api/calls.hpp"
#include "daemon/api/named_checks.hpp"
#include "daemon/verify/check_evidence.hpp"
#include "daemon/verify/node_assessment.hpp"

namespace nexa::daemon {
namespace {

using validator::checks::Obstacle;
using validator::checks::Outcome;

/// The run that says most about the job's result.
const CheckRecord& decisive_run(const CheckedTask& task) {
  const CheckedRuns& runs = task.runs;
  // A repeat on other nodes is one more check. It can refute a confirmation, or make up for none.
  const auto weight = [](const CheckRecord& check) {
    constexpr std::array rising{Outcome::unchecked, Outcome::partly,  Outcome::confirmed,
                                Outcome::varies,    Outcome::differs, Outcome::wrong};
    return std::ranges::find(rising, check.outcome) - rising.begin();
  };
  const CheckRecord* strongest = &runs.back();
  for (const CheckRecord& repeat : task.repeats) {
    if (repeat.is_independent_repeat() && !repeat.is_open() && weight(repeat) > weight(*strongest))
      strongest = &repeat;
  }
  if (strongest->repeat && runs.size() == 1) return *strongest;
  for (const Outcome outcome : {Outcome::wrong, Outcome::differs, Outcome::pending, Outcome::varies,
                                Outcome::unchecked, Outcome::partly}) {
    const auto found = std::find_if(runs.rbegin(), runs.rend(),
                                    [&](const CheckRecord& run) { return run.outcome == outcome; });
    if (found != runs.rend()) return *found;
  }
  return runs.back();
}

bool has_all_runs(const CheckedRuns& runs) {
  return runs.size() > runs.back().job.restart;
}

nlohmann::ordered_json check_row(const Call& call, const CheckRecord& check) {
  const Cluster& cluster = call.events.cluster();
  const protocol::ObservedJob& job = check.job;
  std::string reason = check.reason;
  if (check.outcome == Outcome::pending) {
    reason = check.wanted ? call.backends.slurm()->checks().pending_reason(check)
                          : "it waits for the sample to be drawn";
  }
  if (job.exit_status != 0)
    reason.insert(0, "the job failed with exit status " + std::to_string(job.exit_status) + "; ");
  nlohmann::ordered_json row{{"job", job.slurm_name()},
                             {"outcome", name_of(check.outcome)},
                             {"reason", reason},
                             {"check", check_number(check.id)},
                             {"user", job.user},
                             {"name", job.name},
                             {"program", job.program},
                             {"nodes", names_of(check.nodes, cluster.nodes())},
                             {"sampled_by_site", job.is_drawn()},
                             {"ended_us", job.ended.count()},
                             {"replicas", nlohmann::ordered_json::array()}};
  if (job.exit_status != 0) row["exit_status"] = job.exit_status;
  if (check.outcome == Outcome::unchecked) row["obstacle"] = name_of(check.obstacle);
  if (check.outcome != Outcome::pending && check.wanted) row["notice_pending"] = true;
  for (const CheckReplica& replica : check.replicas) {
    if (!replica.report.finding.has_run) continue;
    row["replicas"].push_back({{"replica", replica.number},
                               {"nodes", names_of(replica.nodes, cluster.nodes())},
                               {"matches_job", check.matches_job(replica)}});
  }
  return row;
}

nlohmann::ordered_json repeat_row(const Call& call, const CheckRecord& check) {
  const CheckRepeat& repeat = *check.repeat;
  const bool has_run = check.replicas.size() > repeat.inherited &&
                       check.replicas[repeat.inherited].report.finding.has_run;
  return {{"check", check_number(check.id)},
          {"nodes", names_of(has_run ? check.replicas[repeat.inherited].nodes : repeat.nodes,
                             call.events.cluster().nodes())},
          {"outcome", repeat_outcome_names.at(static_cast<std::size_t>(repeat.outcome))},
          {"reason", check.wanted && call.backends.slurm() != nullptr
                         ? call.backends.slurm()->checks().pending_reason(check)
                         : check.reason},
          {"by", repeat.is_retest() ? "nexad" : repeat.by}};
}

nlohmann::ordered_json task_row(const Call& call, const CheckedTask& task, bool with_details) {
  const CheckedRuns& runs = task.runs;
  const CheckRecord& check = decisive_run(task);
  nlohmann::ordered_json row = check_row(call, check);
  for (const CheckRecord& repeat : task.repeats) row["repeats"].push_back(repeat_row(call, repeat));
  const std::uint32_t starts = runs.back().job.restart + 1;
  if (starts > 1) {
    row["runs"] = starts;
    row["reason"] = "run " + std::to_string(check.job.restart + 1) + " of " +
                    std::to_string(starts) + ": " + row["reason"].get<std::string>();
  }
  if (is_reproduced(check.outcome) && !has_all_runs(runs)) {
    row["outcome"] = name_of(Outcome::unchecked);
    row["obstacle"] = name_of(Obstacle::interrupted);
    row["reason"] = "an earlier run was not observed; " + row["reason"].get<std::string>();
  }
  auto details = with_details && check.outcome != Outcome::pending
                     ? details_of(check, CheckFiles(call.events.state().checks()))
                     : nullptr;
  if (!details.is_null()) row["details"] = std::move(details);
  return row;
}

nlohmann::ordered_json tally_row(nlohmann::ordered_json row, const CheckTally& tally) {
  for (std::size_t i = 1; i < validator::checks::outcome_names.size(); ++i) {
    const auto found = tally.outcomes.find(static_cast<Outcome>(i));
    row[std::string(validator::checks::outcome_names.at(i))] =
        found == tally.outcomes.end() ? 0 : found->second;
  }
  row["confirmed_core_us"] = tally.confirmed_time.count();
  row["replica_core_us"] = tally.spent_time.count();
  std::vector<std::pair<Obstacle, std::uint64_t>> obstacles(tally.obstacles.begin(),
                                                            tally.obstacles.end());
  std::stable_sort(obstacles.begin(), obstacles.end(),
                   [](const auto& a, const auto& b) { return a.second > b.second; });
  row["obstacles"] = nlohmann::ordered_json::array();
  for (const auto& [obstacle, count] : obstacles)
    row["obstacles"].push_back({{"obstacle", name_of(obstacle)}, {"count", count}});
  return row;
}

}  // namespace

void call_check_list(Call&& call) {
  constexpr std::size_t most_recent = 200;
  constexpr std::size_t most_detailed = 20;
  const auto name = optional_text_of(call, "slurm_job");
  if (!name) return;
  nlohmann::ordered_json result{{"checks", nlohmann::ordered_json::array()}};
  nlohmann::ordered_json& rows = result["checks"];
  if (name->empty()) {
    const auto& records = call.events.cluster().checks().records();
    for (auto at = records.rbegin(); at != records.rend() && rows.size() < most_recent; ++at) {
      if (may_see(call.caller, at->second) && !at->second.repeat &&
          at->second.obstacle != Obstacle::not_sampled)
        rows.push_back(check_row(call, at->second));
    }
    return answer_with(call, std::move(result));
  }
  const auto tasks = named_checks(call, *name);
  if (!tasks) return;
  std::size_t detailed = 0;
  std::uint64_t confirmed = 0;
  std::uint32_t array_size = 0;
  bool is_sample = false;
  for (const CheckedTask& task : *tasks) {
    const CheckRecord& check = decisive_run(task);
    const bool is_notable = tasks->size() <= most_detailed ||
                            (check.outcome != Outcome::confirmed && !check.replicas.empty());
    rows.push_back(task_row(call, task, is_notable && detailed++ < most_detailed));
    if (rows.back()["outcome"] == name_of(Outcome::confirmed)) ++confirmed;
    is_sample = is_sample || check.obstacle == Obstacle::not_sampled;
    if (std::to_string(check.job.array_job) == *name)
      array_size = std::max(array_size, check.job.array_size);
  }
  const auto has_failed = [](const auto& row) {
    return row["outcome"] != name_of(Outcome::confirmed) &&
           row["outcome"] != name_of(Outcome::partly) &&
           row["outcome"] != name_of(Outcome::unchecked);
  };
  if (is_sample && tasks->size() > 1 && std::none_of(rows.begin(), rows.end(), has_failed)) {
    result["sample"] = {
        {"tasks", tasks->size()},
        {"confirmed", confirmed},
        {"most_wrong", validator::checks::most_wrong_tasks(tasks->size(), confirmed)},
        {"confidence_percent", 95}};
  }
  if (array_size != 0) result["array_size"] = array_size;
  answer_with(call, std::move(result));
}

void call_check_attestation(Call&& call) {
  const auto name = text_of(call, "slurm_job");
  const auto tasks = name ? named_checks(call, *name) : std::nullopt;
  if (!tasks) return;
  if (tasks->empty())
    return refuse(call, core::ErrorCode::not_found, "job " + *name + " has no check");
  if (tasks->size() > 1) {
    return refuse(call, core::ErrorCode::invalid_argument, "job " + *name + " is an array",
                  "name one task, such as " + tasks->front().runs.front().job.slurm_name());
  }
  const CheckRecord& check = decisive_run(tasks->front());
  if (check.outcome == Outcome::confirmed && !has_all_runs(tasks->front().runs)) {
    return refuse(call, core::ErrorCode::conflict,
                  "job " + *name + " has no attestation, because an earlier run was not observed");
  }
  const auto made = attestation_of(check, call.events.cluster(), call.keys,
                                   CheckFiles(call.events.state().checks()));
  if (!made) return refuse(call, made.error());
  answer_with(call, {{"text", made->text},
                     {"node_keys", made->node_keys},
                     {"verifier_key", call.keys.coordinator().key().to_text()}});
}

void call_check_report(Call&& call) {
  const Cluster& cluster = call.events.cluster();
  const CheckState& checks = cluster.checks();
  nlohmann::ordered_json result{{"share_ppm", cluster.setup().checks.share_ppm},
                                {"total", tally_row({}, checks.total())},
                                {"nodes", nlohmann::ordered_json::array()},
                                {"programs", nlohmann::ordered_json::array()}};
  if (auto* const slurm = call.backends.slurm())
    result["unknown_partitions"] = slurm->checks().unknown_partitions();
  for (const NodeRecord& node : cluster.nodes()) {
    if (node.agent || node.removed) continue;
    const auto tally = checks.by_node().find(node.id);
    const std::string status = assessment_of(cluster, node, "").status;
    const bool is_suspect =
        checks.history().is_suspect(node.id) || status == "suspect" || status == "faulty";
    result["nodes"].push_back(
        tally_row({{"node", node.node.name}, {"suspect", is_suspect}},
                  tally == checks.by_node().end() ? CheckTally() : tally->second));
  }
  for (const auto& [key, tally] : checks.by_program()) {
    if (call.caller.is_admin || call.caller.user == key.first) {
      result["programs"].push_back(
          tally_row({{"program", key.second}, {"user", key.first}}, tally));
    }
  }
  answer_with(call, std::move(result));
}

}  // namespace nexa::daemon
