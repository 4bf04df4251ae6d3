#include "core/storage/packed_fields.hpp"

#include "ledger/contracts/job_store.hpp"
#include "ledger/contracts/members.hpp"

namespace nexa::core {

template <class Key, class Value>
struct Members<ledger::FlatMap<Key, Value>> {
  static void members(ledger::FlatMap<Key, Value>& map, auto visitor) { visitor(map.entries_); }
};

// `JobStore` restores `terms` from the number of the contract.
template <>
struct Members<ledger::JobRecord> {
  static void members(ledger::JobRecord& job, auto visitor) {
    auto& [terms, contract, about, user, escrow, arbitration_reserve, quote, limits] =
        static_cast<ledger::JobPlan&>(job);
    visitor(contract, about, user, escrow, arbitration_reserve, quote, limits,
            static_cast<ledger::JobProgress&>(job));
  }
};
NEXA_PACKABLE(ledger::JobRecord);

NEXA_PACKABLE(ledger::VestingEntry);

}  // namespace nexa::core
