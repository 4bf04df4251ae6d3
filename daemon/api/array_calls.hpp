#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "daemon/api/call.hpp"
#include "daemon/state/arrays.hpp"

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

/// Whether the caller could submit one job with this description now.
core::Result<void> check_submission(const Call& call, const core::JobDescription& job);

/// The jobs that one submission asks for.
struct AskedJobs {
  core::JobDescription common;
  std::vector<core::JobTask> tasks;  ///< by index; empty: they differ only in that
  std::vector<std::uint32_t> indexes;
  std::uint32_t rerun = 0;   ///< the array whose tasks they replace
  std::uint32_t reused = 0;  ///< the earlier job or array, if it makes some or all of them needless
  std::vector<core::JobId> superseded{};  ///< open tasks of that array which they replace
  std::vector<std::string> steps{};       ///< see `JobAsked`
  nlohmann::ordered_json warnings = nlohmann::ordered_json::array();

  [[nodiscard]] core::JobDescription description_at(std::uint32_t index) const;
};

/// With `rerun`, only the tasks that have failed or were cancelled in that array.
core::Result<AskedJobs> asked_jobs(const Call& call, core::JobDescription job, std::uint32_t rerun);

/// Leaves out the jobs that an earlier job or array of the caller has done, or is doing, with the
/// same program and inputs. The other tasks of an array then replace or join its tasks.
void reuse_earlier(const Call& call, core::JobId earlier, AskedJobs& asked);

}  // namespace nexa::daemon
