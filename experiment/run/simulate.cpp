#include "experiment/run/simulate.hpp"

#include <optional>
#include <utility>

#include "experiment/run/sim_validation.hpp"
#include "simulator/run/validated_simulation.hpp"

namespace nexa::experiment {

simulator::SimulationResult simulate(const SimInputs& inputs,
                                     simulator::SimulationOptions options) {
  options.record_waits = options.record_waits || !inputs.workload.partitions.of_job.empty();
  if (inputs.spec.validation) {
    return simulator::ValidatedSimulation(inputs.platform, inputs.workload, inputs.policies,
                                          validation_setup(inputs), inputs.spec.seed,
                                          std::move(options))
        .run();
  }
  std::optional<simulator::AvailabilityTimeline> outages;
  if (!inputs.spec.availability.empty())
    outages.emplace(inputs.platform, availability_of(inputs), inputs.spec.seed);
  return simulator::Simulation(inputs.platform, inputs.workload, inputs.policies,
                               std::move(options), std::move(outages))
      .run();
}

}  // namespace nexa::experiment
