#include "cli/slurm/slurm_rerun.hpp"

#include <algorithm>
#include <vector>

#include "cli/slurm/slurm_snapshot.hpp"
#include "cli/slurm/slurm_submission.hpp"
#include "isolation/native/capture.hpp"
#include "isolation/native/file_pool.hpp"
#include "isolation/native/missed_changes.hpp"
#include "isolation/native/records.hpp"
#include "isolation/native/refusal.hpp"

namespace nexa::cli {
namespace {

constexpr const char* last_task_reason = "it is the array's last task, and had looked for '";

/// If tasks look for each other's files, each result but the last is that of a task which finishes
/// before the others. So only the last one runs again, and only once.
bool may_be_last_to_rerun(const isolation::native::Stage& stage, const SlurmJob& job) {
  const auto earlier = isolation::native::read_records(stage.reruns());
  const auto was_last = [](const std::string& note) {
    return note.find(last_task_reason) != std::string::npos;
  };
  return job.variable("SLURM_ARRAY_TASK_COUNT") != "1" &&
         core::value_in_request(job.wish("REQUEST"), "throttle") != "1" &&
         std::none_of(earlier.begin(), earlier.end(), was_last) &&
         !isolation::native::shares_pool(stage);
}

}  // namespace

core::Result<std::string> reason_to_rerun(const core::JobDescription& description,
                                          std::uint32_t replica, const SlurmJob& job) {
  namespace native = isolation::native;
  const auto stages = native::with_captured(stages_of(description.native), replica);
  const std::string table = native::file_with_repeated_line(stages, replica, description.outputs);
  if (!table.empty()) return "another job had appended the same line to '" + shown(table) + "'";
  const bool is_task = stages.front().is_of_array_task();
  std::string twice = is_task ? native::file_made_twice(stages, replica, description.outputs) : "";
  if (twice.empty()) twice = native::directory_claimed_twice(stages, replica);
  if (!twice.empty()) return "another job had already made '" + shown(twice) + "'";
  if (!is_task || !may_be_last_to_rerun(stages.front(), job)) return std::string();
  const auto logs = own_log_files(job);
  const std::string file = native::file_not_seen(stages, replica, {logs.begin(), logs.end()});
  if (file.empty()) return file;
  const auto waiting = ask_squeue(
      job, {"--states=pending", "--job=" + job.variable("SLURM_ARRAY_JOB_ID"), "--format=%K"});
  if (!waiting) return waiting.error();
  if (!waiting->empty()) return std::string();
  return last_task_reason + shown(file) + "' before another job delivered it";
}

std::string reason_to_retry(const isolation::native::Stage& stage, const Answered& verdict) {
  namespace native = isolation::native;
  if (text_in(verdict, "outcome") == "cancelled") return {};
  for (const Answered& row : rows_in(verdict, "replicas")) {
    const auto replica = static_cast<std::uint32_t>(number_in(row, "replica").value_or(0));
    const auto refusal = native::first_refusal(stage, replica);
    if (refusal && refusal->kind == native::Refusal::Kind::changed_input)
      return "its input '" + shown(refusal->text) + "' had changed";
  }
  return {};
}

}  // namespace nexa::cli
