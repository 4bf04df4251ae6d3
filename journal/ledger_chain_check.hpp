#pragma once

#include <functional>
#include <string>

#include "core/result.hpp"
#include "journal/ledger_end.hpp"
#include "journal/ledger_journal.hpp"
#include "journal/ledger_line.hpp"
#include "journal/ledger_opening.hpp"

// For the owner of a ledger, who knows how it must end. The file may grow meanwhile.

namespace nexa::journal {

/// Passes on the entries after the opening, whose body has been read, and returns their chain.
/// They count only if it succeeds. Errors: `corrupt`, those of reading.
core::Result<ledger::Chain> walk_to_end(LedgerLines& lines, const LedgerEnd& end,
                                        const std::function<void(const LedgerLine&)>& take);

/// Verifies the opening and all entries before `position`. Errors: as above.
core::Result<void> verify_ledger_file(const std::string& path, const LedgerPosition& position);

}  // namespace nexa::journal
