#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/api/call.hpp"
#include "daemon/state/arrays.hpp"
#include "protocol/workflow_reply.hpp"

// What the calls about arrays share. In errors, `where.file` is a JSON Pointer into the
// description.

namespace nexa::daemon {

/// The array with only the tasks that a selector names. A plain ID stands for all of them.
/// Errors: `invalid_argument`; `not_found`, also for the arrays of others.
core::Result<ArrayRecord> select_tasks(const Call& call, const std::string& selector);

/// The arrays that `job.list` shows in place of their tasks, with counts by state.
nlohmann::ordered_json array_rows(const Cluster& cluster, const std::string& user, bool all);

/// The workflows that `job.list` shows, with the counts of each step.
nlohmann::ordered_json workflow_rows(const Cluster& cluster, const std::string& user, bool all);

core::Error array_error(core::ErrorCode code, std::string message, std::string hint = {});

/// The event log must be able to read the description again.
core::Result<void> check_readable(const core::JobDescription& job, const char* pointer);

/// An array with the same indexes, whose tasks each precede one task.
struct FollowedArray {
  std::vector<ArrayTask> tasks;
  std::vector<core::JobInput> inputs;  ///< their selectors stand for that one task
};

/// The jobs that one submission asks for.
struct AskedJobs {
  core::JobDescription common;
  std::vector<core::JobTask> tasks;  ///< by index; empty: they differ only in that
  std::vector<FollowedArray> followed;
  core::TaskNaming naming;
  std::vector<std::uint32_t> indexes;
  std::uint32_t rerun = 0;   ///< the array that they join
  std::uint32_t reused = 0;  ///< the earlier job or array, if it makes some or all of them needless
  std::vector<ArrayTask> kept;                   ///< its jobs that stay, by their new indexes
  std::vector<core::JobId> superseded;           ///< its other open jobs
  std::map<std::string, std::uint32_t> reasons;  ///< how many jobs run for each
  std::vector<protocol::JobWarning> warnings;
  // See `JobAsked`.
  std::vector<std::string> steps;
  std::optional<BatchJob> batch_job;
  JobHandling handling;

  [[nodiscard]] core::JobDescription description_at(std::uint32_t index) const;
  /// For the next job ID. `first` is the ID of the array.
  [[nodiscard]] JobAsked event_at(const Call& call, std::uint32_t first, std::uint32_t index) const;
  void warn(const char* code, const char* pointer, std::string message, std::string hint) {
    warnings.push_back({code, std::move(message), std::move(hint), pointer});
  }
};

/// By selector: arrays as they will be once the earlier steps of a workflow are submitted.
using PlannedArrays = std::map<std::string, ArrayRecord>;

/// Sets `common`, `tasks`, `naming` and `indexes`.
core::Result<void> expand_jobs(const Call& call, core::JobDescription job,
                               const PlannedArrays& planned, AskedJobs& asked);

/// The array's ID and the tasks that the parameter `tasks` selects. Nothing after a refusal.
std::optional<std::pair<std::uint32_t, ArrayRecord>> tasks_of_call(const Call& call);

}  // namespace nexa::daemon
