#pragma once

#include "core/model/platform.hpp"
#include "core/model/workload.hpp"
#include "experiment/site/batch_classes.hpp"
#include "formats/records/logged_jobs.hpp"

namespace nexa::experiment {

/// The jobs of a log in order of submission, on the log's clock.
core::Workload bind_jobs(const formats::LoggedJobs& log, const BindOptions& options,
                         BatchClasses& classes);

/// Gives the users of a workload without names associations, so that fair share applies to them.
void bind_users(core::Workload& workload, BatchClasses& classes);

/// Turns slots that are processors into as many idle nodes as they fill. Nodes count with the size
/// that is most common in the job's tiers.
void pack_into_whole_nodes(core::Workload& workload, const core::Platform& platform);

}  // namespace nexa::experiment
