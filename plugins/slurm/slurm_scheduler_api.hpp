// SPDX-License-Identifier: GPL-2.0-or-later
#pragma once

// What a scheduler needs of slurmctld beyond `slurm_api.hpp`, in Slurm 22.05 and 24.11.

#include <memory>

#include "plugins/slurm/scheduling/look.hpp"
#include "plugins/slurm/slurm_api.hpp"

// clang-format off
extern "C" {
#include "src/common/assoc_mgr.h"
#include "src/common/job_resources.h"
#include "src/common/plugin.h"
#include "src/slurmctld/acct_policy.h"
#include "src/slurmctld/fed_mgr.h"
#include "src/slurmctld/job_scheduler.h"
#include "src/slurmctld/licenses.h"
#include "src/slurmctld/locks.h"
#include "src/slurmctld/node_scheduler.h"
#include "src/slurmctld/reservation.h"
#include "src/slurmctld/state_save.h"
#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(24, 11, 0)
#include "src/interfaces/burst_buffer.h"
#include "src/slurmctld/proc_req.h"
#else
#include "src/slurmctld/burst_buffer.h"
#include "src/slurmctld/srun_comm.h"
#endif
}
// clang-format on

namespace nexa::slurm::scheduling {

struct FreeBitmap {
  void operator()(bitstr_t* bitmap) const { bit_free(bitmap); }
};
using Bitmap = std::unique_ptr<bitstr_t, FreeBitmap>;

struct FreeList {
  void operator()(SlurmList* list) const { list_destroy(list); }
};
using OwnedList = std::unique_ptr<SlurmList, FreeList>;

struct FreeAllocated {
  void operator()(void* memory) const { xfree(memory); }
};
/// What Slurm has allocated without a destructor of its own.
template <class Type>
using Allocated = std::unique_ptr<Type, FreeAllocated>;

/// Holds Slurm's locks as its own schedulers do.
class SchedulerLocks {
 public:
  SchedulerLocks() { lock_slurmctld(locks); }
  SchedulerLocks(const SchedulerLocks&) = delete;
  SchedulerLocks& operator=(const SchedulerLocks&) = delete;
  ~SchedulerLocks() { unlock_slurmctld(locks); }

 private:
  static constexpr slurmctld_lock_t locks{READ_LOCK, WRITE_LOCK, WRITE_LOCK, READ_LOCK, READ_LOCK};
};

/// Lets Slurm look for the features that the job demands, and not for those that it prefers.
inline void use_features(job_record_t& job) {
  job.details->features_use = job.details->features;
  job.details->feature_list_use = job.details->feature_list;
}

/// Starts the job if Slurm finds nodes for it. Returns Slurm's error code.
inline int select_nodes_for(job_record_t& job) {
#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(24, 11, 0)
  job_node_select_t selection{};
  selection.job_ptr = &job;
  return select_nodes(&selection, false, false, SLURMDB_JOB_FLAG_SCHED);
#else
  return select_nodes(&job, false, nullptr, nullptr, false, SLURMDB_JOB_FLAG_SCHED);
#endif
}

/// The nodes that reservations leave to the job now; null if there are none.
inline Bitmap unreserved_nodes(job_record_t& job) {
  bitstr_t* nodes = nullptr;
  bool overlap = false;
  std::time_t when = std::time(nullptr);
#if SLURM_VERSION_NUMBER >= SLURM_VERSION_NUM(24, 11, 0)
  resv_exc_t reserved{};
  const int code = job_test_resv(&job, &when, false, &nodes, &reserved, &overlap, false);
  reservation_delete_resv_exc_parts(&reserved);
#else
  bitstr_t* reserved = nullptr;
  const int code = job_test_resv(&job, &when, false, &nodes, &reserved, &overlap, false);
  const Bitmap cores(reserved);
#endif
  Bitmap unreserved(nodes);
  if (code != SLURM_SUCCESS) unreserved.reset();
  return unreserved;
}

/// What a running job holds.
SeenRunningJob see_running_job(const job_record_t& job);

}  // namespace nexa::slurm::scheduling
