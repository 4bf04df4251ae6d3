#pragma once

#include <string>
#include <vector>

#include "core/result.hpp"
#include "experiment/run/sim_inputs.hpp"
#include "formats/records/logged_jobs.hpp"

namespace nexa::experiment {

/// What the simulation of a site has to assume, because its files do not say. `log` may be null.
std::vector<std::string> assumptions_of(const formats::LoggedJobs* log, const SimInputs& inputs);

/// Fails with `invalid_argument` if the two differ in a setting that the simulator ignores, so that
/// a comparison would show the change as having no effect. `name` is the subject of the message.
core::Result<void> check_changes(const SimInputs& baseline, const SimInputs& variant,
                                 const std::string& name);

}  // namespace nexa::experiment
