#pragma once

#include <string>
#include <vector>

#include "isolation/observe/blob_directory.hpp"
#include "isolation/observe/doubts.hpp"
#include "isolation/observe/trace.hpp"
#include "protocol/observed_job.hpp"

// The files by which nexad links a job to those whose results it has used. `caches` are the
// site's.

namespace nexa::worker::checks {

/// As far as its node has observed them. It runs as root.
protocol::UsedFiles observed_files(const isolation::observe::JobTrace& trace,
                                   const isolation::observe::BlobDirectory& blobs,
                                   const std::vector<std::string>& caches);

/// The others, as a replica has shown them. It runs as the user. `written` are the job's versions
/// of its files.
protocol::UsedFiles unobserved_files(const isolation::observe::JobTrace& trace,
                                     const isolation::observe::SeenFiles& seen,
                                     const isolation::observe::PathStates& written,
                                     const std::vector<std::string>& caches);

}  // namespace nexa::worker::checks
