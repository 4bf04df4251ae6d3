#pragma once

#include <vector>

#include "cli/doctor/doctor_check.hpp"

namespace nexa::cli {

/// Whether jobs can run in a sandbox, and each substitute that it needs on this machine.
std::vector<Check> sandbox_checks();

}  // namespace nexa::cli
