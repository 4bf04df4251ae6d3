#pragma once

#include "experiment/run/sim_inputs.hpp"
#include "simulator/run/simulation.hpp"

namespace nexa::experiment {

/// Runs the simulation that the inputs describe; they must outlive its options.
simulator::SimulationResult simulate(const SimInputs& inputs, simulator::SimulationOptions options);

}  // namespace nexa::experiment
