// Charges the jobs of Slurm's accounting to their accounts, and pays the owners of their nodes.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>

#include "base/text/name_list.hpp"
#include "daemon/state/cluster.hpp"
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
std::map<std::string, Credits> earnings_of(const SlurmUsage& job, const Cluster& cluster) {
  constexpr std::size_t most_nodes = 100'000;
  constexpr ledger::Amount mib_per_gib = 1024;
  constexpr ledger::Amount most_micro = 1'000'000'000'000'000;
  const auto names = base::expand_names(job.nodes, most_nodes).value_or({});
  const auto& rates = cluster.setup().slurm->billing->rates.value;
  const auto micro = [](Credits credits) { return static_cast<ledger::Amount>(credits.micro()); };
  std::map<std::string, ledger::Amount> hourly;
  for (const std::string& name : names) {
    const NodeRecord* const node = cluster.find_node(name);
    if (node == nullptr) continue;
    const auto rate = std::find_if(
        rates.begin(), rates.end(),
        [&](const formats::BillingRate& one) { return one.tier.value == node->node.tier; });
    if (rate == rates.end()) continue;
    hourly[node->node.owner] +=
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

}  // namespace

/// With billing, replicas are charged as the Slurm jobs that they are, and not a second time.
std::shared_ptr<const ledger::PricePolicy> Cluster::price_policy_of(
    const formats::ClusterFile& setup) {
  const bool is_billed = setup.slurm && setup.slurm->billing;
  return ledger::make_price_policy(is_billed ? formats::free_price : setup.credits.price).value();
}

Result<void> Cluster::book(BillKind kind, const SlurmUsage& job, ledger::AccountId from,
                           ledger::AccountId to, Credits amount, core::Time now) {
  if (amount.micro() <= 0) return {};
  const ledger::Transfer transfer{.id = ledger::money_id({kind, job.id, job.seconds}, ++moves_),
                                  .debit = from,
                                  .credit = to,
                                  .amount = static_cast<ledger::Amount>(amount.micro()),
                                  .reason = reason_of(kind)};
  const ledger::Status status = ledger_.book(transfer, now);
  if (status == ledger::Status::booked) return {};
  return core::make_error(core::ErrorCode::refused, "the ledger refuses a transfer for Slurm job " +
                                                        std::to_string(job.id) + ": " +
                                                        std::string(ledger::name(status)));
}

Result<void> Cluster::repay_debt(const std::string& account, core::Time now) {
  const auto billed = billing_.accounts.find(account);
  if (billed == billing_.accounts.end()) return {};
  Credits& debt = billed->second.debt;
  const ledger::AccountId id = ledger_.names().find(account).value();
  const ledger::Amount most =
      std::min(bank_.available(id), static_cast<ledger::Amount>(debt.micro()));
  const Credits amount = Credits::from_micro(static_cast<std::int64_t>(most));
  if (amount.micro() == 0) return {};
  const auto burn = ledger_.open("op:burn", now);
  if (!burn) return burn.error();
  if (auto done = book(BillKind::repayment, {}, id, *burn, amount, now); !done) return done;
  debt -= amount;
  return {};
}

Result<void> Cluster::bill(const SlurmUsage& job, core::Time now) {
  const std::string holder =
      job.account.empty() ? ledger_name_of(job.user) : "org:" + ledger_name_of(job.account);
  const auto payer = welcome(holder, now);
  if (!payer) return payer.error();
  const auto clearing = ledger_.open("escrow:slurm", now);
  if (!clearing) return clearing.error();
  const std::string account(ledger_.names()[*payer]);
  BilledAccount& billed = billing_.accounts[account];
  billed.slurm_account = job.account;
  billed.users.insert(job.user);

  const std::map<std::string, Credits> earnings = earnings_of(job, *this);
  Credits total;
  for (const auto& [owner, amount] : earnings) total += amount;
  // The job has run, so it is charged in full. No account can be overdrawn in the ledger.
  const ledger::Amount covered =
      std::min(bank_.available(*payer), static_cast<ledger::Amount>(total.micro()));
  const Credits lacking = total - Credits::from_micro(static_cast<std::int64_t>(covered));
  if (auto done = book(BillKind::advance, job, mint_, *payer, lacking, now); !done) return done;
  billed.debt += lacking;
  if (auto done = book(BillKind::charge, job, *payer, *clearing, total, now); !done) return done;
  if (job.node_failed) {
    if (auto done = book(BillKind::refund, job, *clearing, *payer, total, now); !done) return done;
    return repay_debt(account, now);
  }
  for (const auto& [owner, amount] : earnings) {
    const auto payee = ledger_.open("org:" + owner, now);
    if (!payee) return payee.error();
    if (auto done = book(BillKind::payment, job, *clearing, *payee, amount, now); !done)
      return done;
    if (auto done = repay_debt("org:" + owner, now); !done) return done;
  }
  return {};
}

Result<void> Cluster::on(const SlurmJobsBilled& fact, core::Time now) {
  if (!setup_.slurm || !setup_.slurm->billing) {
    return core::make_error(core::ErrorCode::conflict, "billing is switched off");
  }
  if (billing_.since == core::Time{}) billing_.since = billing_.until = fact.until;
  Result<void> outcome;
  for (const SlurmUsage& job : fact.jobs) {
    if (!billing_.is_new(job)) continue;
    billing_.booked[{job.id, job.start_s}] = job.end_s;
    if (auto done = bill(job, now); !done) outcome = done;
  }
  const auto hour_of = [](core::Time time) {
    return time.time_since_epoch() / core::seconds(3600);
  };
  const bool is_new_hour = hour_of(fact.until) > hour_of(billing_.until);
  billing_.until = std::max(billing_.until, fact.until);
  if (is_new_hour) {
    std::erase_if(billing_.booked, [horizon = billing_.horizon_s()](const auto& run) {
      return run.second < horizon;
    });
  }
  return outcome;
}

Result<void> Cluster::on(const AccountRestricted& fact, core::Time /*now*/) {
  const auto billed = billing_.accounts.find(fact.account);
  if (billed == billing_.accounts.end()) {
    return core::make_error(core::ErrorCode::not_found, "no job was billed to " + fact.account);
  }
  billed->second.restriction = fact.action;
  billed->second.previous_limit = fact.previous_limit;
  return {};
}

}  // namespace nexa::daemon
