#pragma once

#include <memory>
#include <string>

#include "core/result.hpp"
#include "core/workload.hpp"
#include "io/os/text_source.hpp"
#include "io/traces/csv_jobs.hpp"
#include "io/traces/logged_jobs.hpp"
#include "io/traces/swf.hpp"

namespace nexa::io {

struct WorkloadOptions {
  SwfOptions swf;  ///< `strict` holds for sacct too
  CsvColumns columns;

  friend auto operator<=>(const WorkloadOptions&, const WorkloadOptions&) = default;
};

/// `log` is null for SWF, which has no names to relate to a platform.
struct WorkloadFile {
  core::Workload swf;
  std::shared_ptr<const LoggedJobs> log;
};

/// Reads SWF, sacct's output, a Batsim workload or CSV, whichever the content is. Errors: those of
/// `open_text` and of the readers; `corrupt` for another format, which is named if it is known, and
/// for a file without a usable job.
core::Result<WorkloadFile> read_workload(const std::string& path, const WorkloadOptions& options);
core::Result<WorkloadFile> read_workload(TextSource text, const WorkloadOptions& options);

}  // namespace nexa::io
