#include "daemon/state/billing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>

#include "base/text/name_list.hpp"
#include "ledger/policy_descriptor.hpp"

namespace nexa::daemon {

namespace {

using core::Credits;
using core::Result;
using ledger::BillKind;

/// Slurm allows characters in names that the ledger does not. They become `+` and two hex digits.
std::string ledger_name_of(std::string_view name) {
  std::string text;
  for (const char c : name) {
    const bool is_plain =
        c != '+' && ledger::parse_account_name(std::string("org:") + c).has_value();
    text += is_plain ? std::string(1, c) : fmt::format("+{:02x}", static_cast<unsigned char>(c));
  }
  return text.empty() ? "+" : text.substr(0, ledger::longest_account_name);
}

/// What each owner earns. sacct gives a job's resources as totals, so its nodes count as equal
/// parts. A node that the cluster file lacks is free.
std::map<std::string, Credits> earnings_of(const SlurmUsage& job, const formats::ClusterFile& setup,
                                           std::span<const NodeRecord> nodes) {
  constexpr std::size_t most_nodes = 100'000;
  constexpr ledger::Amount mib_per_gib = 1024;
  constexpr ledger::Amount most_micro = 1'000'000'000'000'000;
  const auto names = base::expand_names(job.nodes, most_nodes).value_or({});
  const auto& rates = setup.slurm->billing->rates.value;
  const auto micro = [](Credits credits) { return static_cast<ledger::Amount>(credits.micro()); };
  std::map<std::string, ledger::Amount> hourly;
  for (const std::string& name : names) {
    const NodeRecord* const node = find_node(nodes, name);
    if (node == nullptr) continue;
    const core::VirtualNode& then = node->as_of(core::at_seconds(job.start_s));
    const auto rate_for = [&](const std::string& tier) {
      return std::ranges::find(rates, tier, [](const auto& one) { return one.tier.value; });
    };
    // Only tiers with declared nodes must have rates.
    auto rate = rate_for(tier::present_name(setup.catalog, then.tier));
    if (rate == rates.end()) rate = rate_for(node->as_declared().tier);
    if (rate == rates.end()) continue;
    hourly[then.owner] +=
        (micro(rate->cpu) * job.cpus + micro(rate->gpu) * job.gpus) * mib_per_gib +
        micro(rate->memory) * job.memory_mib;
  }
  std::map<std::string, Credits> earnings;
  for (const auto& [owner, rate] : hourly) {
    const ledger::Amount amount = rate * job.seconds / (mib_per_gib * 3600 * names.size());
    earnings[owner] = Credits::from_micro(static_cast<std::int64_t>(std::min(amount, most_micro)));
  }
  return earnings;
}

ledger::Reason reason_of(BillKind kind) {
  if (kind == BillKind::charge) return ledger::Reason::settle;
  if (kind == BillKind::payment) return ledger::Reason::reward;
  return kind == BillKind::refund ? ledger::Reason::refund : ledger::Reason::correct;
}

Result<void> book(Treasury& treasury, BillKind kind, const SlurmUsage& job, ledger::AccountId from,
                  ledger::AccountId to, Credits amount, core::Time now) {
  if (amount.micro() <= 0) return {};
  const ledger::Transfer transfer{
      .id = ledger::money_id({kind, job.id, job.seconds}, treasury.next_number()),
      .debit = from,
      .credit = to,
      .amount = static_cast<ledger::Amount>(amount.micro()),
      .reason = reason_of(kind)};
  const ledger::Status status = treasury.ledger().book(transfer, now);
  if (status == ledger::Status::booked) return {};
  return core::make_error(core::ErrorCode::refused, "the ledger refuses a transfer for Slurm job " +
                                                        std::to_string(job.id) + ": " +
                                                        std::string(ledger::name(status)));
}

}  // namespace

std::shared_ptr<const ledger::PricePolicy> price_policy_of(const formats::ClusterFile& setup) {
  const bool is_billed = setup.slurm && setup.slurm->billing;
  return ledger::make_price_policy(is_billed ? formats::free_price : setup.credits.price).value();
}

Result<void> BillingState::repay_debt(const std::string& account, Treasury& treasury,
                                      core::Time now) {
  const auto billed = accounts.find(account);
  if (billed == accounts.end()) return {};
  Credits& debt = billed->second.debt;
  const ledger::AccountId id = treasury.ledger().names().find(account).value();
  const ledger::Amount most =
      std::min(treasury.available(id), static_cast<ledger::Amount>(debt.micro()));
  const Credits amount = Credits::from_micro(static_cast<std::int64_t>(most));
  if (amount.micro() == 0) return {};
  const auto burn = treasury.ledger().open("op:burn", now);
  if (!burn) return burn.error();
  if (auto done = book(treasury, BillKind::repayment, {}, id, *burn, amount, now); !done)
    return done;
  debt -= amount;
  return {};
}

Result<void> BillingState::bill(const SlurmUsage& job, const formats::ClusterFile& setup,
                                std::span<const NodeRecord> nodes, Treasury& treasury,
                                core::Time now) {
  const std::string holder =
      job.account.empty() ? ledger_name_of(job.user) : "org:" + ledger_name_of(job.account);
  const auto payer = treasury.welcome(holder, setup.welcome, now);
  if (!payer) return payer.error();
  const auto clearing = treasury.ledger().open("escrow:slurm", now);
  if (!clearing) return clearing.error();
  const std::string account(treasury.ledger().names()[*payer]);
  BilledAccount& billed = accounts[account];
  billed.slurm_account = job.account;
  billed.users.insert(job.user);

  const std::map<std::string, Credits> earnings = earnings_of(job, setup, nodes);
  Credits total;
  for (const auto& [owner, amount] : earnings) total += amount;
  // The job has run, so it is charged in full. No account can be overdrawn in the ledger.
  const ledger::Amount covered =
      std::min(treasury.available(*payer), static_cast<ledger::Amount>(total.micro()));
  const Credits lacking = total - Credits::from_micro(static_cast<std::int64_t>(covered));
  if (auto done = book(treasury, BillKind::advance, job, treasury.mint(), *payer, lacking, now);
      !done)
    return done;
  billed.debt += lacking;
  if (auto done = book(treasury, BillKind::charge, job, *payer, *clearing, total, now); !done)
    return done;
  if (job.node_failed) {
    if (auto done = book(treasury, BillKind::refund, job, *clearing, *payer, total, now); !done)
      return done;
    return repay_debt(account, treasury, now);
  }
  for (const auto& [owner, amount] : earnings) {
    const auto payee = treasury.ledger().open("org:" + owner, now);
    if (!payee) return payee.error();
    if (auto done = book(treasury, BillKind::payment, job, *clearing, *payee, amount, now); !done)
      return done;
    if (auto done = repay_debt("org:" + owner, treasury, now); !done) return done;
  }
  return {};
}

Result<void> BillingState::apply(const SlurmJobsBilled& fact, const formats::ClusterFile& setup,
                                 std::span<const NodeRecord> nodes, Treasury& treasury,
                                 core::Time now) {
  if (!setup.slurm || !setup.slurm->billing) {
    return core::make_error(core::ErrorCode::conflict, "billing is switched off");
  }
  if (since == core::Time{}) since = until = fact.until;
  Result<void> outcome;
  for (const SlurmUsage& job : fact.jobs) {
    if (!is_new(job)) continue;
    booked[{job.id, job.start_s}] = job.end_s;
    if (auto done = bill(job, setup, nodes, treasury, now); !done) outcome = done;
  }
  const auto hour_of = [](core::Time time) {
    return time.time_since_epoch() / core::seconds(3600);
  };
  const bool is_new_hour = hour_of(fact.until) > hour_of(until);
  until = std::max(until, fact.until);
  if (is_new_hour) {
    std::erase_if(booked,
                  [horizon = horizon_s()](const auto& run) { return run.second < horizon; });
  }
  return outcome;
}

Result<void> BillingState::apply(const AccountRestricted& fact) {
  const auto billed = accounts.find(fact.account);
  if (billed == accounts.end()) {
    return core::make_error(core::ErrorCode::not_found, "no job was billed to " + fact.account);
  }
  billed->second.restriction = fact.action;
  billed->second.previous_limit = fact.previous_limit;
  return {};
}

}  // namespace nexa::daemon
