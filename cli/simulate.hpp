#pragma once

#include "cli/sim_inputs.hpp"
#include "simulator/simulation.hpp"

namespace nexa::cli {

/// Runs the simulation that the inputs describe; they must outlive its options.
simulator::SimulationResult simulate(const SimInputs& inputs, simulator::SimulationOptions options);

}  // namespace nexa::cli
