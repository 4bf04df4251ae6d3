#pragma once

#include <cstdint>

#include "experiment/run/sim_inputs.hpp"
#include "simulator/run/simulation.hpp"

namespace nexa::experiment {

/// When the records of a simulation are freed. `at_exit` is for the only run of a process.
enum class Cleanup : std::uint8_t { at_once, at_exit };

/// Runs the simulation that the inputs describe; they must outlive its options.
simulator::SimulationResult simulate(const SimInputs& inputs, simulator::SimulationOptions options,
                                     Cleanup cleanup = Cleanup::at_once);

}  // namespace nexa::experiment
