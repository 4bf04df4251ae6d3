#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/state/job_ids.hpp"
#include "daemon/state/job_record.hpp"

namespace nexa::daemon {

class Cluster;

struct ArrayTask {
  std::uint32_t index = 0;
  core::JobId job;                   ///< the last one, if the task was run again
  JobPhase end = JobPhase::waiting;  ///< until the job is decided
};

/// An array as one object. It outlasts its jobs' records in memory.
struct ArrayRecord {
  std::string user;
  std::string name;
  core::Time submitted{};
  std::vector<ArrayTask> tasks;              ///< by index
  std::uint32_t failures = 0;                ///< of these tasks
  std::optional<core::TaskNaming> naming{};  ///< none if release 0.3 or earlier took it
  core::Time last_verdict{};                 ///< zero if release 0.3 or earlier saw it

  /// Adds the job as a task, in place of an earlier one with its index.
  void put(const JobRecord& job);
};

/// What identifies a workflow.
struct WorkflowKey {
  std::string user;
  std::string name;
  /// On the submitter's machine; nexad only compares it. None if release 0.4 or earlier took the
  /// workflow, or if its steps came one by one.
  std::optional<std::string> directory{};
  friend auto operator<=>(const WorkflowKey&, const WorkflowKey&) = default;
};

/// By the ID of the first job. Arrays of releases up to 0.2.0 are missing after a snapshot of
/// those.
struct Arrays {
  std::map<core::JobId, ArrayRecord> by_id;
  /// A job named `WORKFLOW.STEP`, with the same directory, is the latest run of that step.
  std::map<WorkflowKey, std::vector<WorkflowStep>> workflows;

  /// Any job that was taken, with `JobAsked::steps`.
  void add(const Cluster& cluster, const JobRecord& job, const std::vector<std::string>& steps);
  /// Errors: `not_found`.
  core::Result<void> define(const Cluster& cluster, const ArrayDefined& event);
  void define(const WorkflowDefined& event);
  /// Whether its array or workflow, if any, still has the job.
  [[nodiscard]] bool is_current(const JobRecord& job) const;
  /// `sample=s1 dose=0.5` for a task, shortened to fit a list.
  [[nodiscard]] std::string values_text(const JobRecord& job) const;
  /// The job that has since taken the place of this one in its array or workflow, or else itself.
  [[nodiscard]] core::JobId successor_of(const JobRecord& job) const;
  /// Any job that was decided. Returns the open tasks, if its failure is to stop the array.
  std::vector<core::JobId> note_verdict(const JobRecord& job);
  /// Drops the workflows whose jobs have all expired.
  void forget_workflows(const JobIds& ids);
};

/// The array whose first job is `first`; for an old one, from the records of its jobs.
std::optional<ArrayRecord> find_array(const Cluster& cluster, core::JobId first);

/// An old array does not know its variables, so all those of its first task count.
core::TaskNaming naming_of(const Cluster& cluster, const ArrayRecord& array);

core::TaskList task_list(const std::vector<ArrayTask>& tasks, core::TaskNaming naming);

JobPhase phase_of(const Cluster& cluster, const ArrayTask& task);

}  // namespace nexa::daemon
