#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/common/command.hpp"
#include "experiment/run/sim_inputs.hpp"

namespace nexa::cli {

/// Runs scenarios that have been checked, each with `flags.seeds` seeds from its entry in
/// `first_seeds`, on all workers, and prints the results in order. Returns the exit code.
int run_batch(const std::vector<std::string>& scenarios,
              const std::vector<std::uint64_t>& first_seeds, const experiment::SimFlags& flags,
              const GlobalOptions& options);

}  // namespace nexa::cli
