#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/ids.hpp"
#include "core/model/job_description.hpp"

// The events of arrays, of workflows, and of jobs that read other jobs.

namespace nexa::daemon {

/// What nexad has settled for a job at submission. Jobs of release 0.3 have the defaults.
struct JobHandling {
  bool awaits_staging = false;     ///< it is held until `InputsStaged`
  bool may_await_credits = false;  ///< without credits it is held, and does not fail
  bool unbuffers_python = false;
  std::optional<core::Digest> software{};           ///< see `SoftwareVersions::digest_of`
  std::optional<std::string> workflow_directory{};  ///< of the workflow whose step it is
  /// Of the digests of its variables. None: its description and its contract have all values.
  std::optional<core::Digest> salt{};
  /// Sorted: the variables whose values its description has only as digests. Its contract has
  /// digests of all. See `read_environment`.
  std::vector<std::string> concealed{};
  /// The digest of its contract covers the values themselves. See `ValuesConcealed`.
  bool was_concealed_later = false;

  [[nodiscard]] bool conceals(const std::string& variable) const {
    return std::ranges::binary_search(concealed, variable);
  }
  friend bool operator==(const JobHandling&, const JobHandling&) = default;
};

/// Sets how an array names its tasks. With `tasks.jobs`, it also keeps only these of its jobs.
struct ArrayDefined {
  core::JobId array;
  core::TaskList tasks;
};

struct WorkflowStep {
  std::string name;
  core::JobId job;          ///< its latest job or array; zero: it was not submitted
  bool is_removed = false;  ///< it is kept for its results
};

struct WorkflowDefined {
  std::string user;
  std::string name;
  std::vector<WorkflowStep> steps;
  std::optional<std::string> directory{};  ///< none up to release 0.4
  bool adopts = false;  ///< it keeps jobs of the workflow of its name that has no directory
};

/// The outputs of earlier jobs are ready for the job's replicas.
struct InputsStaged {
  core::JobId job;
  std::string problem{};               ///< why they are not, which fails each replica
  std::vector<std::string> omitted{};  ///< each output that it does not get, with the reason
};

}  // namespace nexa::daemon
