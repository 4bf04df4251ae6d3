#include "daemon/api/check_rows.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "daemon/api/calls.hpp"
#include "daemon/verify/check_evidence.hpp"

namespace nexa::daemon {
namespace {

using validator::checks::Obstacle;
using validator::checks::Outcome;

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

}  // namespace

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

CheckRows::CheckRows(const Call& call)
    : call_(call), lineage_(call.events.cluster(), call.events.history()) {}

nlohmann::ordered_json CheckRows::of_run(const CheckRecord& check) {
  nlohmann::ordered_json row = check_row(call_, check);
  inherit(row, {&check, 1});
  return row;
}

nlohmann::ordered_json CheckRows::of_task(const CheckedTask& task, bool with_details) {
  const CheckedRuns& runs = task.runs;
  const CheckRecord& check = decisive_run(task);
  nlohmann::ordered_json row = check_row(call_, check);
  for (const CheckRecord& repeat : task.repeats)
    row["repeats"].push_back(repeat_row(call_, repeat));
  const std::uint32_t starts = runs.back().job.restart + 1;
  if (starts > 1) {
    row["runs"] = starts;
    row["reason"] = "run " + std::to_string(check.job.restart + 1) + " of " +
                    std::to_string(starts) + ": " + row["reason"].get<std::string>();
  }
  if (is_reproduced(row) && !has_all_runs(runs)) {
    row["outcome"] = name_of(Outcome::unchecked);
    row["obstacle"] = name_of(Obstacle::interrupted);
    row["reason"] = "an earlier run was not observed; " + row["reason"].get<std::string>();
  }
  inherit(row, runs);
  auto details = with_details && check.outcome != Outcome::pending
                     ? details_of(check, CheckFiles(call_.events.state().checks()))
                     : nullptr;
  if (!details.is_null()) row["details"] = std::move(details);
  return row;
}

/// A job that has computed correctly from a wrong file has a wrong result too.
void CheckRows::inherit(nlohmann::ordered_json& row, std::span<const CheckRecord> runs) {
  if (row["outcome"] == name_of(Outcome::wrong) || row["outcome"] == name_of(Outcome::differs))
    return;
  for (const CheckRecord& run : runs) {
    const CheckRecord* const source = lineage_.doubtful_source(run);
    if (source == nullptr) continue;
    const bool is_visible = may_see(call_.caller, *source);
    const std::string used =
        "it depends on a file of " +
        (is_visible ? "job " + source->job.slurm_name() : "another user's job");
    if (lineage_.is_outvoted(*source)) {
      row["outcome"] = derived_outcome;
      row["reason"] = used + ", which replicas have outvoted";
      row.erase("obstacle");
      if (is_visible) row["derived_from"] = source->job.slurm_name();
      return;
    }
    if (!is_reproduced(row)) continue;
    row["outcome"] = name_of(Outcome::pending);
    row["reason"] = used + ", whose check is pending";
  }
}

bool is_reproduced(const nlohmann::ordered_json& row) {
  return row["outcome"] == name_of(Outcome::confirmed) ||
         row["outcome"] == name_of(Outcome::partly);
}

}  // namespace nexa::daemon
