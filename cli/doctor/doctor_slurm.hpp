#pragma once

#include <vector>

#include "cli/doctor/doctor_check.hpp"
#include "cli/doctor/doctor_machine.hpp"

namespace nexa::cli {

/// Whether Slurm on this machine is the one that nexapod's plugins were built for, loads them, and
/// answers. `machine` must outlive the checks.
std::vector<Check> slurm_checks(const Machine& machine);

/// Where munged listens, if slurm.conf says so; empty: where it does by default.
std::string munge_socket_of(const SlurmConf& conf);

}  // namespace nexa::cli
