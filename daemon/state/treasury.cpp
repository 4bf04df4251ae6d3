#include "daemon/state/treasury.hpp"

#include "daemon/state/billing_record.hpp"

namespace nexa::daemon {

using core::Result;
using ledger::AccountId;

Result<void> Treasury::move(AccountId from, AccountId to, core::Credits amount,
                            ledger::Reason reason, core::Time now) {
  if (amount.micro() <= 0) return {};
  ledger::Transfer transfer;
  // Ids of jobs and nodes begin with 4d and 4e, see `ledger/contracts/money_id.hpp`.
  transfer.id = ledger::TransferId{(ledger::Amount{0x53} << 120) | ++moves_};
  transfer.debit = from;
  transfer.credit = to;
  transfer.amount = static_cast<ledger::Amount>(amount.micro());
  transfer.reason = reason;
  const ledger::Status status = ledger_.book(transfer, now);
  if (status == ledger::Status::booked) return {};
  return core::make_error(core::ErrorCode::refused,
                          "the ledger refuses it: " + std::string(ledger::name(status)));
}

Result<AccountId> Treasury::welcome(const std::string& user, core::Credits amount, core::Time now) {
  const auto account = ledger_.open(account_of_holder(user), now);
  if (!account) return account.error();
  if (welcomed_.insert(user).second) {
    if (auto done = move(mint_, *account, amount, ledger::Reason::grant, now); !done) {
      return done.error();
    }
  }
  return *account;
}

}  // namespace nexa::daemon
