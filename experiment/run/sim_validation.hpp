#pragma once

#include "experiment/run/sim_inputs.hpp"
#include "simulator/model/validation_setup.hpp"

namespace nexa::experiment {

/// Reports what the run would read and then ignore: sections of the scenario that need validation,
/// or somebody who pays, where there is none; a name for a ledger's file likewise.
void check_sections(const formats::ScenarioSpec& spec, const SimFlags& flags,
                    base::Diagnostics& diagnostics);

/// What the scenario says of validation; it must have such a section. `inputs` must outlive it.
simulator::ValidationSetup validation_setup(const SimInputs& inputs);

/// `inputs` must outlive it.
std::vector<simulator::GroupAvailability> availability_of(const SimInputs& inputs);

/// Gives the scenario's `attacker` its share of each group of untrusted nodes.
void enlist_attacker(const formats::ScenarioSpec& spec, core::Platform& platform,
                     base::Diagnostics& diagnostics);

/// Warns if providers stake too little to run a replica, and of each group whose price is above the
/// highest that its tier pays.
std::vector<std::string> credit_warnings(const formats::ScenarioSpec& spec,
                                         const core::Platform& platform);

}  // namespace nexa::experiment
