#pragma once

#include <cstdint>

#include "base/os/posix_file.hpp"

namespace nexa::daemon {

/// What inputs leave free on nexad's disk. That is more than the reserve at which nexad pauses, so
/// that one user's inputs cannot stop all jobs.
inline std::uint64_t bytes_kept_from_inputs(std::uint64_t total_bytes) {
  return 2 * base::bytes_kept_free(total_bytes);
}

}  // namespace nexa::daemon
