#include "experiment/run/simulate.hpp"

#include <utility>

#include "experiment/run/sim_validation.hpp"
#include "simulator/validated_simulation.hpp"

namespace nexa::experiment {

simulator::SimulationResult simulate(const SimInputs& inputs,
                                     simulator::SimulationOptions options) {
  if (inputs.spec.validation) {
    return simulator::ValidatedSimulation(inputs.platform, inputs.workload, inputs.policies,
                                          validation_setup(inputs), inputs.spec.seed,
                                          std::move(options))
        .run();
  }
  return simulator::Simulation(inputs.platform, inputs.workload, inputs.policies,
                               std::move(options))
      .run();
}

}  // namespace nexa::experiment
