#pragma once

#include <span>

#include "core/model/site.hpp"
#include "formats/records/logged_jobs.hpp"
#include "formats/slurm/slurm_conf.hpp"

namespace nexa::experiment {

/// How a platform allocates.
struct AllocationRules {
  formats::MemoryDefault default_memory;
  bool allocates_memory = true;
  /// As in Slurm, a job gets all memory of its nodes unless it or a default says otherwise.
  bool defaults_to_all_memory = false;
  bool allocates_cores = true;
  bool is_exclusive = false;
  /// The platform is not the one that the log is from, so a task may be larger than any node.
  bool may_split_tasks = false;
  /// The policy knows amounts per node; otherwise they are spread over the slots.
  bool has_node_amounts = false;
};

/// Turns the totals of a job into slots that suit these nodes: one per node where the job has a
/// fixed size on each, and else one per task. Sets the node counts and amounts of `batch`.
core::Request shape_job(formats::LoggedRequest job, const AllocationRules& rules,
                        std::span<const formats::ConfHardware* const> nodes,
                        core::BatchClass& batch);

}  // namespace nexa::experiment
