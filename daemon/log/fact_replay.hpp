#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "core/result.hpp"
#include "daemon/state/cluster.hpp"

namespace nexa::daemon {

/// The first fact after which a cluster decides otherwise than was recorded.
struct FactDivergence {
  int line = 0;
  std::string what;  ///< `decisions`, `entries of the ledger`, `time`
};

/// What came of deciding on recorded facts again.
struct FactReplay {
  std::unique_ptr<Cluster> cluster;  ///< as it stands after the last fact that was replayed
  std::uint64_t facts = 0;
  std::optional<FactDivergence> divergence;
};

/// Decides on one recorded fact as it was decided then. A fact that founds a cluster makes it.
/// `journal` is told of the ledger's entries; null: nobody is. Errors: `corrupt` for a first fact
/// that founds nothing; those of reading the cluster's file.
core::Result<void> decide_again(FactReplay& replay, const RecordedFact& recorded, int line,
                                ledger::Journal* journal, JobHistory* history = nullptr);

/// Feeds the journal of facts of a daemon to a cluster of its own, up to the first divergence.
/// The file is only read, and may grow meanwhile. Errors: those of reading it.
core::Result<FactReplay> replay_facts(const std::string& path);

/// Whether a file is a journal of facts, by its first line.
bool is_fact_log(const std::string& path);

}  // namespace nexa::daemon
