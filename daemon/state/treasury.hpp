#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "core/credits.hpp"
#include "core/result.hpp"
#include "core/storage/stored.hpp"
#include "ledger/accounts/ledger.hpp"
#include "ledger/accounts/ledger_bank.hpp"
#include "ledger/contracts/money_id.hpp"

namespace nexa::daemon {

/// Books the transfers that belong to no escrow: grants from the mint, transfers between users, and
/// bills. It numbers them, so that each has an ID of its own.
class Treasury {
 public:
  /// Both must outlive this.
  Treasury(ledger::Ledger& ledger, const ledger::LedgerBank& bank) : ledger_(ledger), bank_(bank) {}

  void open_mint(core::Time now) { mint_ = *ledger_.open("op:mint", now); }
  [[nodiscard]] ledger::AccountId mint() const { return mint_; }
  [[nodiscard]] ledger::Ledger& ledger() { return ledger_; }
  [[nodiscard]] ledger::Amount available(ledger::AccountId account) const {
    return bank_.available(account);
  }
  [[nodiscard]] bool has_welcomed(const std::string& user) const {
    return welcomed_.contains(user);
  }

  /// Opens the account of a user or of `org:NAME`, and grants it `amount` the first time.
  core::Result<ledger::AccountId> welcome(const std::string& user, core::Credits amount,
                                          core::Time now);
  /// Errors: `refused`.
  core::Result<void> move(ledger::AccountId from, ledger::AccountId to, core::Credits amount,
                          ledger::Reason reason, core::Time now);
  /// For a transfer that the caller books itself.
  std::uint64_t next_number() { return ++moves_; }

 private:
  template <class>
  friend struct core::Stored;

  ledger::Ledger& ledger_;
  const ledger::LedgerBank& bank_;
  ledger::AccountId mint_{};
  std::set<std::string> welcomed_;
  std::uint64_t moves_ = 0;
};

}  // namespace nexa::daemon
