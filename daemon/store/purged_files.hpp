#pragma once

#include <string>
#include <vector>

#include "daemon/state/cluster.hpp"
#include "daemon/store/needed_files.hpp"
#include "daemon/store/state_folder.hpp"

namespace nexa::daemon {

/// Deletes what `job.purged` names and is not needed. Once outputs and logs are gone, the job's
/// directory or pack goes too, and its attestations move to one file. May be repeated. Errors:
/// `io`.
core::Result<void> delete_purged_files(const StateFolder& state, const JobRecord& job,
                                       const NeededFiles& needed, const Calendar& calendar);

/// Deletes the values of the job's variables if its outputs are purged. Errors: `io`.
core::Result<void> delete_purged_environment(const StateFolder& state, const Cluster& cluster,
                                             const JobRecord& job);

/// For a job whose record has expired: also its attestations, but not its inputs.
core::Result<void> delete_files_of_job(const StateFolder& state, core::JobId job);

/// Where the cache keeps an input. Unlike `base::ContentCache::find` this does not count as a use.
std::string path_of_input(const StateFolder& state, const core::Digest& digest);

/// Of an input, its last upload or use. `core::never` if there is no such file.
core::Time time_of_change(const std::string& path);

/// Their paths; none if it cannot be read.
std::vector<std::string> entries_of_directory(const std::string& path);

/// For a user who asks for the `outputs` or the `logs` of a purged job.
core::Error purged_error(const JobRecord& job, std::string_view what);

/// The attestations that a purge has kept, if there are any with a digest. Errors: `corrupt`.
core::Result<void> verify_bundle(const StateFolder& state, core::JobId job);

}  // namespace nexa::daemon
