#pragma once

#include <functional>
#include <string>

#include "cli/common/command.hpp"
#include "experiment/run/sim_inputs.hpp"
#include "experiment/run/sim_summary.hpp"
#include "simulator/run/simulation.hpp"

namespace nexa::cli {

/// What is done with the figures of a run, once all of its files are written.
using ShowSummary = std::function<void(const experiment::RunSummary&)>;

/// `nexa sim run` of one scenario: reads the inputs, runs the simulation, writes the outputs, and
/// shows the figures. Returns the exit code.
int run_simulation(const experiment::SimFlags& flags, const GlobalOptions& options,
                   const ShowSummary& show);

/// What a person should know of the inputs, on standard error.
void print_notes(const experiment::SimInputs& inputs, const GlobalOptions& options);

/// What `--check` prints of inputs that are good.
std::string check_text(const experiment::SimInputs& inputs, bool as_json);

/// The same, but an error is returned instead of printed. Only a scenario's first seed prints notes
/// and writes files.
core::Result<int> run_one_of_several(experiment::SimFlags flags, bool is_first_seed,
                                     const GlobalOptions& options, const ShowSummary& show);

}  // namespace nexa::cli
