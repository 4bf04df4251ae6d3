#pragma once

#include <string>
#include <string_view>

#include "core/result.hpp"
#include "isolation/observe/trace.hpp"

// A job's variables may be passwords, and its random bytes may be keys. So nodes encrypt both with
// a key that only the job's user can read, and that nexad never sees.

namespace nexa::worker::checks {

/// Sets `key_file` and `key`, and creates that file at the user's first check. Errors: `io`,
/// `refused`, `corrupt`.
core::Result<void> provide_user_key(isolation::observe::JobTrace& trace);

/// Moves the variables to `sealed_variables`.
void seal_variables(isolation::observe::JobTrace& trace);

/// Reads the key of a stored trace, and restores its variables. Errors: those of
/// `base::read_key_file`; `corrupt` if that file has been replaced.
core::Result<void> unseal_variables(isolation::observe::JobTrace& trace);

/// What a run of this job has read from clocks and random sources, as nexad stores it, and back.
std::string sealed_readings(const isolation::observe::JobTrace& trace, std::string_view readings);
std::string unsealed_readings(const isolation::observe::JobTrace& trace, std::string_view stored);

}  // namespace nexa::worker::checks
