#pragma once

#include <string>

#include "core/result.hpp"

namespace nexa::daemon {

/// Sends this process SIGTERM once no command uses its state directory, also if the last one was
/// killed. See `protocol/private_locks.hpp`. Errors: `io`.
core::Result<void> stop_when_unused(const std::string& state);

}  // namespace nexa::daemon
