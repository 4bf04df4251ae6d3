#pragma once

#include <optional>
#include <string>
#include <vector>

#include "experiment/site/site_layout.hpp"

/// sacct shows what Slurm made of a request under the configuration of the record. These functions
/// let jobs follow the defaults that a what-if changes.
namespace nexa::experiment {

/// Reduces a job to the CPUs that it requested, and to their memory.
void drop_extra_cpus(formats::LoggedRequest& job);

/// Takes the former default memory and the CPUs of formerly exclusive nodes out of the request, if
/// `partition` differs in them. Each change is added to `problems`.
void drop_former_defaults(const SiteLayout& layout, const formats::ConfPartition& partition,
                          formats::LoggedRequest& job, std::vector<std::string>& problems);

/// The time limit that jobs without one got in the record, if `partition` has another MaxTime.
std::optional<core::Duration> former_default_time(const SiteLayout& layout,
                                                  const formats::ConfPartition& partition);

/// Cautions about changed partitions that the jobs of the log cannot follow.
std::vector<std::string> partition_cautions(const SiteLayout& layout,
                                            const formats::LoggedJobs& log);

}  // namespace nexa::experiment
