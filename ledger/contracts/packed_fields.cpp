#include "ledger/contracts/packed_fields.hpp"

#include "ledger/contracts/job_store.hpp"

namespace nexa::core {

template <class Key, class Value>
struct Packed<ledger::FlatMap<Key, Value>> {
  static void members(ledger::FlatMap<Key, Value>& map, auto visitor) { visitor(map.entries_); }
};

NEXA_PACKED(ledger::Quote, replica, most, job);
NEXA_PACKED(ledger::PriceView, tier, work, usage);
NEXA_PACKED(ledger::RewardedJob, job, application, estimated_flop, bound_flop);
NEXA_PACKED(ledger::ReplicaReport, replica, outcome, tier, usage, progress, quality, version,
            on_gpu, claimed_flops, valid_in_a_row, work, price_ppm, overrides_stream);
NEXA_PACKED(ledger::Arbitration, cost, arbiter);
NEXA_PACKED(ledger::StreamRate, micro_credits, span);
NEXA_PACKED(ledger::Stream::Terms, rate, most, grace);
NEXA_PACKED(ledger::Partner, node, slots, all_slots, paid);
NEXA_PACKED(ledger::ReplicaMoney, node, reward, stream, stream_round, vouched, forfeited,
            in_verdict, pending, paid, fee, report, partners);
NEXA_PACKED(ledger::BountyMoney, account, hold, held, posted, reward, node, pending, paid,
            returned);
NEXA_PACKED(ledger::Dispute, by, bond, amount, deadline);
NEXA_PACKED(ledger::KnownVerdict::More, arbitrations, reports);
NEXA_PACKED(ledger::KnownVerdict, canonical, more);
NEXA_PACKED(ledger::PurseShare, account, hold, held, posted, returned);
NEXA_PACKED(ledger::Purses, shares);
NEXA_PACKED(ledger::Stream, terms, start, last_tick, end);
NEXA_PACKED(ledger::JobProgress, state, funded, round, purses, hold_end, settled_at, bounties,
            replicas, verdict, dispute, arbitration);

// `JobStore` restores `terms` from the number of the contract.
template <>
struct Packed<ledger::JobRecord> {
  static void members(ledger::JobRecord& job, auto visitor) {
    auto& [terms, contract, about, user, escrow, arbitration_reserve, quote, limits] =
        static_cast<ledger::JobPlan&>(job);
    visitor(contract, about, user, escrow, arbitration_reserve, quote, limits,
            static_cast<ledger::JobProgress&>(job));
  }
};
NEXA_PACKABLE(ledger::JobRecord);

NEXA_PACKED(ledger::PendingReward, id, job, replica, node, amount, bounty);
NEXA_PACKED(ledger::VestingEntry, reward, latest, valid_needed, serial, next, previous, in_ready,
            state, needs_word);
NEXA_PACKABLE(ledger::VestingEntry);

}  // namespace nexa::core
