#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "daemon/state/job_record.hpp"
#include "daemon/store/state_folder.hpp"

// A job's `environment` may hold secrets, and neither the event log nor a backup can forget them.
// So events and records have salted digests, and the values are in one file per job, which nothing
// copies. The digests are also that file's checksums.

namespace nexa::daemon {

using Variables = std::vector<std::pair<std::string, std::string>>;

/// Moves the values of submitted jobs from their events to their files.
class EnvironmentWriter {
 public:
  explicit EnvironmentWriter(const StateFolder& state) : state_(state) {}

  /// The variables in `parameters`, which is sorted, tell the tasks of an array apart. They name
  /// its results, so they stay in the event. Errors: `io`.
  core::Result<void> conceal(JobAsked& event, const std::vector<std::string>& parameters);
  /// Must precede the commit of the events. Errors: `io`.
  core::Result<void> sync();

 private:
  core::Result<void> store(const std::string& path, std::string text);

  const StateFolder& state_;
  // The tasks of an array share one file through hard links.
  std::string last_path_;
  std::string last_text_;
  std::set<std::string> changed_directories_;
};

/// The job's variables with their values. Errors, which name the job and the cause: `conflict`
/// after a purge, `not_found` for a missing file, `corrupt` for a damaged one, `io`.
core::Result<Variables> read_environment(const StateFolder& state, const JobRecord& job);

/// Replaces each value by `<NAME>`, and also its parts of eight bytes or more, and its start before
/// the `…` of a cut. A value of up to three bytes cannot be told from other text, and stays.
std::string hide_values(const std::string& text, const Variables& variables);

/// Succeeds if the job has no such file. Errors: `io`.
core::Result<void> delete_environment(const StateFolder& state, core::JobId job);

}  // namespace nexa::daemon
