#pragma once

#include "experiment/run/sim_inputs.hpp"

namespace nexa::experiment {

/// Lets the flags override a scenario, except for its policy. Errors go to `diagnostics`.
void override_by_flags(const SimFlags& flags, formats::ScenarioSpec& spec,
                       base::Diagnostics& diagnostics);

}  // namespace nexa::experiment
