#pragma once

#include "ledger/accounts/ledger_bank.hpp"

namespace nexa::simulator {

/// A31: a bank that can be away. It answers nothing then.
class SwitchedBank final : public ledger::Bank {
 public:
  explicit SwitchedBank(ledger::Ledger& ledger) : bank_(ledger) {}

  void set_up(bool up) { up_ = up; }
  [[nodiscard]] bool is_up() const { return up_; }
  /// All jobs use one escrow account, which saves an account per job.
  void share_escrow(bool is_shared) { shares_escrow_ = is_shared; }
  [[nodiscard]] bool shares_escrow() const { return shares_escrow_; }

  core::Result<ledger::AccountId> open(std::string_view name, core::Time now) override {
    if (!up_) return away();
    return bank_.open(shares_escrow_ && name.starts_with("escrow:") ? "escrow:all" : name, now);
  }
  core::Result<void> book(std::span<const ledger::Transfer> chain, core::Time now) override {
    if (!up_) return away();
    return bank_.book(chain, now);
  }
  [[nodiscard]] ledger::Amount available(ledger::AccountId account) const override {
    return bank_.available(account);
  }
  void prefetch(ledger::TransferId id, core::Prefetch what) const override {
    bank_.prefetch(id, what);
  }

 private:
  static core::Error away() {
    return {.code = core::ErrorCode::io,
            .message = "the ledger is not responding",
            .hint = "try again when it is available",
            .where = {}};
  }
  ledger::LedgerBank bank_;
  bool up_ = true;
  bool shares_escrow_ = false;
};

}  // namespace nexa::simulator
