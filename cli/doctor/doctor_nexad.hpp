#pragma once

#include <string>
#include <vector>

#include "cli/doctor/doctor_check.hpp"
#include "cli/doctor/doctor_machine.hpp"
#include "core/result.hpp"
#include "formats/config/cluster_file.hpp"

namespace nexa::cli {

/// Whether the nexad of this machine is well, and whether jobs can run in sandboxes here. `machine`
/// must outlive the checks.
std::vector<Check> nexad_checks(const Machine& machine);

/// The cluster file of this machine. Errors: those of `formats::load_cluster`.
core::Result<formats::ClusterFile> cluster_of(const Machine& machine);

/// Connects to where nexad should listen for nodes, and waits for its greeting. Errors:
/// `unreachable`, `corrupt` for another program.
core::Result<void> greet_nexad(const std::string& address, const std::string& fingerprint = {});

}  // namespace nexa::cli
