#pragma once

#include <string>
#include <vector>

#include "daemon/state/cluster.hpp"
#include "daemon/store/state_folder.hpp"

namespace nexa::daemon {

/// Errors: `corrupt` if a key of the cluster is missing; those of `base::read_key_file`.
core::Result<void> check_keys(const StateFolder& state, const Cluster& cluster);

struct StateReport {
  std::vector<std::string> checked;    ///< a line for each part that is sound
  std::vector<core::Error> damage;     ///< each with the way to recover as its hint
  std::vector<std::string> unknown{};  ///< what has no checksum, and could not be verified
};

/// Verifies a state directory without changing it, even while nexad runs: replays the whole event
/// log, and verifies the checksums of all stored files.
StateReport check_state(const std::string& path);

}  // namespace nexa::daemon
