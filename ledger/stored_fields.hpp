#pragma once

#include <memory>

#include "core/stored_fields.hpp"
#include "ledger/chain.hpp"
#include "ledger/credit_new.hpp"
#include "ledger/job_money.hpp"
#include "ledger/ledger.hpp"

namespace nexa::core {

/// As `Ledger::compact` leaves it: balances and open pending transfers.
NEXA_STORED_BY_HAND(ledger::Ledger);
NEXA_STORED_BY_HAND(ledger::Chain);
NEXA_STORED_BY_HAND(ledger::JobMoney);
NEXA_STORED_BY_HAND(ledger::JobTotals);
NEXA_STORED_BY_HAND(ledger::Quote);
NEXA_STORED_BY_HAND(ledger::Usage);
NEXA_STORED_BY_HAND(std::shared_ptr<const ledger::PricePolicy>);
NEXA_STORED_BY_HAND(std::shared_ptr<ledger::RewardPolicy>);
NEXA_STORED_BY_HAND(ledger::credit_new::CreditNew);

}  // namespace nexa::core
