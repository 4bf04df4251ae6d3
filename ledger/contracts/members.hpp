#pragma once

#include "core/storage/members.hpp"
#include "ledger/contracts/job_record.hpp"
#include "ledger/contracts/job_terms.hpp"
#include "ledger/contracts/vesting.hpp"

namespace nexa::core {

NEXA_MEMBERS(ledger::Usage, elapsed, core_time, gpu_time, gib_seconds);
NEXA_MEMBERS(ledger::Quote, replica, most, job);
NEXA_MEMBERS(ledger::PriceView, tier, work, usage);
NEXA_MEMBERS(ledger::RewardedJob, job, application, estimated_flop, bound_flop);
NEXA_MEMBERS(ledger::ReplicaReport, replica, outcome, tier, usage, progress, quality, version,
             on_gpu, claimed_flops, valid_in_a_row, work, price_ppm, overrides_stream);
NEXA_MEMBERS(ledger::Arbitration, cost, arbiter);
NEXA_MEMBERS(ledger::StreamRate, micro_credits, seconds);
NEXA_MEMBERS(ledger::Stream::Terms, rate, most, grace);
NEXA_MEMBERS(ledger::Stream, terms_, start_, last_tick_, end_);
NEXA_MEMBERS(ledger::Partner, node, slots, all_slots, paid);
NEXA_MEMBERS(ledger::ReplicaMoney, node, reward, stream, stream_round, vouched, forfeited,
             in_verdict, pending, paid, fee, report, partners);
NEXA_MEMBERS(ledger::BountyMoney, account, hold, held, posted, reward, node, pending, paid,
             returned);
NEXA_MEMBERS(ledger::Dispute, by, bond, amount, deadline);
NEXA_MEMBERS(ledger::KnownVerdict::More, arbitrations, reports);
NEXA_MEMBERS(ledger::KnownVerdict, canonical, more);
NEXA_MEMBERS(ledger::PurseShare, account, hold, held, posted, returned);
NEXA_MEMBERS(ledger::Purses, shares_);
NEXA_MEMBERS(ledger::JobProgress, state, funded, round, purses, hold_end, settled_at, bounties,
             replicas, verdict, dispute, arbitration);
NEXA_MEMBERS(ledger::PendingReward, id, job, replica, node, amount, bounty);
NEXA_MEMBERS(ledger::VestingEntry, reward, latest, valid_needed, serial, next, previous, in_ready,
             state, needs_word);

}  // namespace nexa::core
