#pragma once

#include <span>
#include <string>
#include <vector>

#include "daemon/api/array_calls.hpp"
#include "daemon/store/environment_files.hpp"

// Checks and submits the jobs of a call. In errors, `where.file` is a JSON Pointer into the
// description.

namespace nexa::daemon {

/// An upload of the caller, by its digest. `what` is for errors: `not_found`.
core::Result<std::string> uploaded_path(const Call& call, const std::string& digest,
                                        const std::string& what);
core::Result<std::string> uploaded_text(const Call& call, const std::string& digest,
                                        const std::string& what);

/// Adds the tasks of the upload `task_list`, unless that is empty. Checks that the inputs are
/// uploaded, which a dry run does not need.
core::Result<void> add_uploads(const Call& call, const std::string& task_list, bool is_dry_run,
                               core::JobDescription& job);

struct AdmissionTerms {
  std::uint32_t planned_until = 0;  ///< the same call submits the jobs below this ID first
  bool is_free = false;             ///< credits are not checked
};

/// What would become of each of the jobs now. Adds to their warnings.
core::Result<JobPlan> admit_jobs(const Call& call, AskedJobs& asked,
                                 const AdmissionTerms& terms = {});

/// A private nexad grants its only user the credits that jobs have to reserve.
void grant_missing_credits(const Call& call, ledger::Amount cost);

/// Skips those that have ended.
void cancel_open_jobs(const Call& call, const std::vector<core::JobId>& jobs);

/// Cancels `superseded`, and submits admitted jobs under consecutive IDs. After an error, none of
/// them is open.
core::Result<void> submit_jobs(const Call& call, std::span<const AskedJobs* const> all,
                               const std::vector<core::JobId>& superseded);

/// Records the event without the values of its variables. The caller syncs `files`.
core::Result<core::JobId> record_job(const Call& call, JobAsked event,
                                     const core::TaskNaming& naming, EnvironmentWriter& files);

}  // namespace nexa::daemon
