#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/result.hpp"
#include "journal/ledger_end.hpp"
#include "ledger/accounts/statement.hpp"

namespace nexa::journal {

/// A statement whose lines name the other account in `others`: `other` is an index into it.
struct FileStatement {
  ledger::Statement statement;
  std::vector<std::string> others;
  std::optional<core::Time> archived_until{};  ///< the statement has no lines up to then
};

/// What `ledger::statement` gives for an account from `since` on, from a ledger file up to `end`.
/// Takes one pass over the file, and memory for the account's open pending transfers
/// and the result. Errors: `corrupt`, those of reading.
core::Result<FileStatement> read_statement(const std::string& path, const LedgerEnd& end,
                                           const std::string& account, core::Time since);

/// The same from those lines of a ledger that concern the account, in their order. They include its
/// pending transfers in the file's opening, which must replace `archived` entries.
core::Result<FileStatement> statement_of_lines(const std::string& path, std::uint64_t archived,
                                               const std::vector<std::string>& lines,
                                               const std::string& account, core::Time since);

}  // namespace nexa::journal
