#pragma once

#include "base/os/byte_source.hpp"
#include "core/result.hpp"
#include "formats/records/logged_jobs.hpp"

namespace nexa::formats {

/// Reads a workload of Batsim. Profiles must be of the type `delay`, or sequences of those: the
/// length of others depends on SimGrid's model of the platform. A job that is longer than its
/// `walltime` is killed then, as in Batsim. Errors: `corrupt`, `unsupported`, `limit_exceeded`.
core::Result<LoggedJobs> read_batsim(base::ByteSource& source);

}  // namespace nexa::formats
