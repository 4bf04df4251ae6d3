#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "core/result.hpp"
#include "io/journal/ledger_journal.hpp"
#include "io/journal/ledger_line.hpp"
#include "io/os/byte_source.hpp"
#include "io/os/line_reader.hpp"
#include "ledger/chain.hpp"
#include "ledger/journal.hpp"

namespace nexa::daemon {

/// The journal of a ledger that is made anew from a journal of facts: as long as its file has
/// entries, those of the ledger must be the same, byte by byte; what comes behind them is appended.
/// So a file that somebody has changed, or that belongs to other facts, is found out, and one that
/// a crash has left behind is caught up.
class ReplayedLedger final : public ledger::Journal {
 public:
  /// The ledger will append the entries after `from`. Errors: those of `io::LedgerJournal::resume`.
  static core::Result<std::unique_ptr<ReplayedLedger>> open(io::Storage& storage,
                                                            const io::LedgerFiles& files,
                                                            const io::LedgerPosition& from);

  void attached(const ledger::AccountNames& names) override;
  void append(const ledger::Entry& entry) override;
  /// Errors: `corrupt` for an entry that is another one in the file; those of the file.
  core::Result<void> commit() override;

  /// Entries of the file that the ledger has not made again yet.
  [[nodiscard]] std::uint64_t entries_ahead() const;
  [[nodiscard]] io::LedgerJournal& file() { return *journal_; }

 private:
  ReplayedLedger(std::unique_ptr<io::LedgerJournal> journal, std::string path);
  void compare(const ledger::Entry& entry);

  std::unique_ptr<io::LedgerJournal> journal_;
  std::string path_;
  std::uint64_t existing_;  ///< entries of the file when it was opened
  std::optional<io::LineReader> lines_;
  io::LedgerLineWriter writer_;
  ledger::Chain chain_;
  std::string made_;
  std::string found_;
  std::optional<core::Error> failure_;
};

}  // namespace nexa::daemon
