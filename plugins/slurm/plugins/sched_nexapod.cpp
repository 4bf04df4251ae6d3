// SPDX-License-Identifier: GPL-2.0-or-later

// Lets nexapod's engine decide which waiting job starts when, and where. Slurm still has the last
// word: all starts go through its own select_nodes(), with its limits, reservations and licences.

#include "plugins/slurm/scheduling/controller_thread.hpp"
#include "plugins/slurm/slurm_api.hpp"

NEXA_SLURM_PLUGIN("schedules jobs with nexapod's policies", "sched/nexapod")

/// Slurm calls this whenever slurmctld becomes the one that is in charge, and `fini` when it ends
/// to be that.
NEXA_SLURM_EXPORT int init() {
  nexa::slurm::scheduling::begin();
  return SLURM_SUCCESS;
}

NEXA_SLURM_EXPORT void fini() {
  nexa::slurm::scheduling::end();
}

NEXA_SLURM_EXPORT int sched_p_reconfig() {
  nexa::slurm::scheduling::note_settings();
  return SLURM_SUCCESS;
}
