#pragma once

#include "core/model/workload.hpp"
#include "formats/records/logged_jobs.hpp"

namespace nexa::experiment {

/// When a dependency on another job was met in the record.
core::Time met_at(const formats::LoggedJobs& log, const core::Dependency& dependency);

/// Adds the dependencies, array throttles and delayed starts of a log to a workload that has its
/// jobs in the same order. Where the log does not say what a job waited for, or that job is not in
/// it, the job is held for as long as it was in reality.
void add_dependencies(const formats::LoggedJobs& log, core::Workload& workload,
                      formats::RepairCounts& repairs);

}  // namespace nexa::experiment
