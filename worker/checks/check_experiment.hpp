#pragma once

#include <string>
#include <vector>

#include "verify/runs/compared_run.hpp"
#include "worker/checks/check_findings.hpp"

// The part that a replica plays in the experiments of its check. This runs as the job's user.

namespace nexa::worker::checks {

/// The earlier replicas, the first one first. None if a result is gone.
std::vector<verify::runs::ComparedRun> earlier_runs(const CheckInputs& inputs);

/// Puts the preloaded library beside the script, in the mode that the previous replica has asked
/// for. `nodes` are Slurm's names. Errors: `io`.
core::Result<void> prepare_experiment(const CheckInputs& inputs,
                                      const isolation::native::View& view,
                                      const std::vector<std::string>& nodes);

/// After the run: its mode and process IDs. `streams` gets what it has recorded.
isolation::observe::RunNotes finish_experiment(const CheckInputs& inputs,
                                               const isolation::native::View& view,
                                               const std::vector<std::string>& nodes,
                                               std::string& streams);

}  // namespace nexa::worker::checks
