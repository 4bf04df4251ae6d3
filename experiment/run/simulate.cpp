#include "experiment/run/simulate.hpp"

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "experiment/run/sim_validation.hpp"
#include "simulator/run/validated_simulation.hpp"

namespace nexa::experiment {

simulator::SimulationResult simulate(const SimInputs& inputs, simulator::SimulationOptions options,
                                     Cleanup cleanup) {
  options.record_waits = options.record_waits || !inputs.workload.partitions.of_job.empty();
  if (inputs.spec.validation) {
    auto simulation = std::make_unique<simulator::ValidatedSimulation>(
        inputs.platform, inputs.workload, inputs.policies, validation_setup(inputs),
        inputs.spec.seed, std::move(options));
    simulator::SimulationResult result = simulation->run();
    // Never destroyed, but reachable, so that leak checkers accept it.
    static auto* const kept = new std::vector<std::unique_ptr<simulator::ValidatedSimulation>>();
    if (cleanup == Cleanup::at_exit) kept->push_back(std::move(simulation));
    return result;
  }
  std::optional<simulator::AvailabilityTimeline> outages;
  if (!inputs.spec.availability.empty())
    outages.emplace(inputs.platform, availability_of(inputs), inputs.spec.seed);
  return simulator::Simulation(inputs.platform, inputs.workload, inputs.policies,
                               std::move(options), std::move(outages))
      .run();
}

}  // namespace nexa::experiment
