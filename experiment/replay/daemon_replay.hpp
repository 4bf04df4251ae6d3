#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/result.hpp"

namespace nexa::experiment {

/// What came of applying the event log of a nexad again.
struct DaemonReplay {
  struct Divergence {
    int line = 0;
    std::string what;  ///< `decisions`, `entries of the ledger`, `time`
  };

  std::string cluster;
  std::uint64_t events = 0;
  std::size_t jobs = 0;
  std::uint64_t decisions = 0;  ///< their hash
  std::uint64_t ledger_entries = 0;
  std::optional<Divergence> divergence;  ///< the first
};

/// Whether a file is the event log of a nexad, by its first line.
bool is_daemon_log(const std::string& path);

/// The file is only read, and may grow meanwhile. Errors: those of reading it.
core::Result<DaemonReplay> replay_daemon_log(const std::string& path);

}  // namespace nexa::experiment
