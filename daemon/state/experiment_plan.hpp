#pragma once

#include "daemon/state/job_record.hpp"

// How the replicas of a native job of sbatch or srun run. The first is untouched, the others are
// recorded, and experiments replay one of those.

namespace nexa::daemon {

inline bool runs_recorded(const JobRecord& job, const ReplicaRecord& replica) {
  return !job.description.native.snapshot.empty() && replica.replica.value != 1 &&
         !is_experiment(replica.purpose);
}

/// The recorded result that was there first, so that no later one replaces it. `examined` counts as
/// a result. Null if there is none.
inline const ReplicaRecord* reference_of(const JobRecord& job,
                                         const ReplicaRecord* examined = nullptr) {
  const ReplicaRecord* first = nullptr;
  for (const ReplicaRecord& replica : job.replicas) {
    if ((replica.digest || &replica == examined) && runs_recorded(job, replica) &&
        (first == nullptr || replica.left < first->left))
      first = &replica;
  }
  return first;
}

/// What the latest result before an experiment has asked for.
inline NextExperiment experiment_of(const JobRecord& job, const ReplicaRecord& experiment) {
  const ReplicaRecord* latest = nullptr;
  for (const ReplicaRecord& replica : job.replicas) {
    if (replica.next_experiment != NextExperiment::none && replica.replica < experiment.replica &&
        (latest == nullptr || latest->replica < replica.replica))
      latest = &replica;
  }
  return latest == nullptr ? NextExperiment::shift : latest->next_experiment;
}

}  // namespace nexa::daemon
