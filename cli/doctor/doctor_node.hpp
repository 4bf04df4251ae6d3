#pragma once

#include <vector>

#include "cli/doctor/doctor_check.hpp"
#include "cli/doctor/doctor_machine.hpp"

namespace nexa::cli {

/// Whether this machine can run the replicas of a Slurm cluster: settings, key, spool, and a nexad
/// that knows it. `machine` must outlive the checks.
std::vector<Check> node_checks(const Machine& machine);

}  // namespace nexa::cli
