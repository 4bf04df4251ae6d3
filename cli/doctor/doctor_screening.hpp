#pragma once

#include <string>

#include "cli/doctor/doctor_check.hpp"

namespace nexa::cli {

/// Asks the nexad at `socket` for suspect and faulty nodes. They are a warning, since nexad deals
/// with them; an open circuit breaker is a problem.
Finding look_at_screening(const std::string& socket);

}  // namespace nexa::cli
