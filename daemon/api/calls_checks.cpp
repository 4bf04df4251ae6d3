// Checks of ordinary Slurm jobs.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "daemon/api/calls.hpp"
#include "daemon/api/check_rows.hpp"
#include "daemon/verify/check_evidence.hpp"
#include "daemon/verify/node_assessment.hpp"
#include "protocol/file_mark.hpp"

namespace nexa::daemon {
namespace {

using validator::checks::Obstacle;
using validator::checks::Outcome;

struct AskedFile {
  std::string path;
  std::uint64_t bytes = 0;
  std::int64_t modified_ns = 0;
};

/// With its repeats and its other runs, unless Slurm has given the ID to a later job.
CheckedTask task_with(const Call& call, const CheckRecord& run) {
  for (CheckedTask& task :
       named_checks(call, std::to_string(run.job.slurm_job)).value_or(std::vector<CheckedTask>())) {
    if (std::ranges::contains(task.runs, run.id, &CheckRecord::id)) return std::move(task);
  }
  return {.runs = {run}, .repeats = {}};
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
  CheckRows verdicts(call);
  if (name->empty()) {
    const auto& records = call.events.cluster().checks().records();
    for (auto at = records.rbegin(); at != records.rend() && rows.size() < most_recent; ++at) {
      if (may_see(call.caller, at->second) && !at->second.repeat &&
          at->second.obstacle != Obstacle::not_sampled)
        rows.push_back(verdicts.of_run(at->second));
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
    rows.push_back(verdicts.of_task(task, is_notable && detailed++ < most_detailed));
    if (rows.back()["outcome"] == name_of(Outcome::confirmed)) ++confirmed;
    is_sample = is_sample || check.obstacle == Obstacle::not_sampled;
    if (std::to_string(check.job.array_job) == *name)
      array_size = std::max(array_size, check.job.array_size);
  }
  const auto has_failed = [](const auto& row) {
    return !is_reproduced(row) && row["outcome"] != name_of(Outcome::unchecked);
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

void call_check_files(Call&& call) {
  std::vector<AskedFile> files;
  const auto fields = [&](base::JsonRecord& json) {
    json.list("files", files, [](base::JsonRecord& item, AskedFile& file) {
      item.field("path", file.path);
      item.field("bytes", file.bytes);
      item.field("modified_ns", file.modified_ns);
    });
    json.require(files.size() <= protocol::most_asked_files, "files", "at most 1000 files");
  };
  if (!read_params(call, fields)) return;
  CheckRows verdicts(call);
  std::map<core::JobId, nlohmann::ordered_json> jobs;
  nlohmann::ordered_json rows = nlohmann::ordered_json::array();
  for (const AskedFile& file : files) {
    const auto writer =
        verdicts.lineage().last_writer(protocol::mark_of(file.path, file.bytes, file.modified_ns));
    if (!writer || !may_see(call.caller, *writer->check)) continue;
    const bool is_touched = writer->mark.modified_ns != file.modified_ns;
    if (is_touched && writer->mark.content == 0) continue;
    const auto [job, is_new] = jobs.try_emplace(writer->check->id);
    if (is_new) job->second = verdicts.of_task(task_with(call, *writer->check), false);
    nlohmann::ordered_json& row = rows.emplace_back(nlohmann::ordered_json{{"path", file.path}});
    for (const char* const member : {"job", "outcome", "reason", "ended_us"})
      row[member] = job->second[member];
    if (is_reproduced(row) && writer->mark.content == 0) {
      row["outcome"] = name_of(Outcome::unchecked);
      row["reason"] = "this file was not compared";
    }
    if (is_touched) row["if_sha256_starts"] = fmt::format("{:016x}", writer->mark.content);
  }
  answer_with(call, {{"files", std::move(rows)}});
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
  if (const auto row = CheckRows(call).of_task(tasks->front(), false);
      row["outcome"] != name_of(check.outcome)) {
    return refuse(call, core::ErrorCode::conflict,
                  "job " + *name + " has no attestation: " + row["reason"].get<std::string>());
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
