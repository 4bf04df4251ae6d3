#pragma once

#include <cstdint>

#include "core/model/job_description.hpp"
#include "daemon/state/cluster_fact.hpp"
#include "validator/fact.hpp"

// Both values enter the validator's decisions, so changing either needs a new rule set.

namespace nexa::daemon {

/// Identifies the program of a job: its script or command, image, outputs with their comparison
/// rules, and the inputs that are code. An input is code if it is executable (as the script of
/// `sbatch` is), has the extension of a source file, or follows an interpreter in the command or
/// script. Data inputs, environment, resources, name and array index do not count. Never zero.
validator::ProgramId program_of(const core::JobDescription& job);

/// Equal for replicas that failed in the same way with the same exit status. Never zero.
std::uint32_t symptom_of(const ReplicaLost& lost);

}  // namespace nexa::daemon
