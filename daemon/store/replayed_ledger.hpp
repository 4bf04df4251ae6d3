#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "base/os/byte_source.hpp"
#include "base/os/line_reader.hpp"
#include "core/result.hpp"
#include "journal/ledger_journal.hpp"
#include "journal/ledger_line.hpp"
#include "ledger/accounts/journal.hpp"
#include "ledger/proofs/chain.hpp"

namespace nexa::daemon {

/// The journal of a ledger that is made anew from a journal of facts: as long as its file has
/// entries, those of the ledger must be the same, byte by byte; what comes behind them is appended.
/// So a file that somebody has changed, or that belongs to other facts, is found out, and one that
/// a crash has left behind is caught up.
class ReplayedLedger final : public ledger::Journal {
 public:
  /// The ledger will append the entries after `from`. Errors: those of
  /// `journal::LedgerJournal::resume`.
  static core::Result<std::unique_ptr<ReplayedLedger>> open(base::Storage& storage,
                                                            const journal::LedgerFiles& files,
                                                            const journal::LedgerPosition& from);

  void attached(const ledger::AccountNames& names) override;
  void append(const ledger::Entry& entry) override;
  /// Errors: `corrupt` for an entry that is another one in the file; those of the file.
  core::Result<void> commit() override;

  /// Entries of the file that the ledger has not made again yet.
  [[nodiscard]] std::uint64_t entries_ahead() const;
  [[nodiscard]] journal::LedgerJournal& file() { return *journal_; }

 private:
  ReplayedLedger(std::unique_ptr<journal::LedgerJournal> journal, std::string path);
  void compare(const ledger::Entry& entry);

  std::unique_ptr<journal::LedgerJournal> journal_;
  std::string path_;
  std::uint64_t existing_;  ///< entries of the file when it was opened
  std::optional<base::LineReader> lines_;
  journal::LedgerLineWriter writer_;
  ledger::Chain chain_;
  std::string made_;
  std::string found_;
  std::optional<core::Error> failure_;
};

}  // namespace nexa::daemon
