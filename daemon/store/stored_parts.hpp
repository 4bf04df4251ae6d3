#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "daemon/store/damage_log.hpp"
#include "daemon/store/state_folder.hpp"
#include "journal/ledger_journal.hpp"

// Verifies the files of a state directory that belong to no single job, for `nexad --check` and for
// the scrub. It changes nothing, and nexad may write meanwhile.

namespace nexa::daemon {

/// What the files that grow must have at least.
struct StoredEnds {
  std::uint64_t events = 0;
  journal::LedgerPosition ledger;
};

struct PartFindings {
  std::vector<core::Error> damage;  ///< each with its remedy as the hint
  std::uint64_t verified = 0;       ///< events of the log, or else files
  std::uint64_t without_checksum = 0;
};

/// `inputs` is divided into so many parts.
inline constexpr std::uint32_t parts_of_inputs = 256;

PartFindings verify_part(const StateFolder& state, StoredPart part, const StoredEnds& ends);

/// What an administrator can do about damage to a part.
std::string remedy_for(StoredPart::Kind kind);

}  // namespace nexa::daemon
