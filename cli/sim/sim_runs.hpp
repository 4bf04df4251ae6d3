#pragma once

#include <string>
#include <vector>

#include "cli/common/command.hpp"
#include "experiment/run/sim_inputs.hpp"

namespace nexa::cli {

/// `nexa sim run` of any number of scenarios, each with the same overrides: one prints its figures,
/// several a row each, or one JSON document with all; several seeds give means with intervals. All
/// scenarios are checked before the first one runs. Files can be written by several only as each
/// scenario says, under names of their own. Returns the exit code: the first that is not 0 ends the
/// command.
int run_simulations(const std::vector<std::string>& scenarios, const experiment::SimFlags& flags,
                    const GlobalOptions& options);

}  // namespace nexa::cli
