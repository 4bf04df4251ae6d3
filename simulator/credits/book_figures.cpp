// What the books of a run come to: by behaviour, and who paid whom.
#include <algorithm>
#include <map>
#include <numeric>
#include <string>

#include "core/assert.hpp"
#include "ledger/accounts/check.hpp"
#include "ledger/contracts/money_id.hpp"
#include "simulator/credits/books.hpp"
#include "simulator/model/amounts.hpp"
#include "simulator/model/attacker.hpp"

namespace nexa::simulator {
namespace {

using ledger::Amount;

core::Credits cost_of(Wide core_microseconds, core::Credits per_hour) {
  return core::Credits::from_micro(
      static_cast<std::int64_t>(core_microseconds * per_hour.micro() / microseconds_per_hour));
}

/// Source: the Gini coefficient of an ordered sample, 2 sum(i x_i) / (n sum x) - (n + 1) / n.
double gini_of(std::vector<std::int64_t> earnings) {
  std::sort(earnings.begin(), earnings.end());
  const auto count = static_cast<double>(earnings.size());
  double sum = 0;
  double weighted = 0;
  for (std::size_t i = 0; i < earnings.size(); ++i) {
    sum += static_cast<double>(earnings[i]);
    weighted += static_cast<double>(i + 1) * static_cast<double>(earnings[i]);
  }
  return sum == 0 ? 0 : 2 * weighted / (count * sum) - (count + 1) / count;
}

/// Adds payments up by who paid whom.
class Flows {
 public:
  explicit Flows(std::vector<MoneyFlow>& flows) : flows_(flows) {}

  void add(std::string_view from, std::string_view to, Amount amount) {
    if (amount == 0) return;
    const auto known = std::find_if(flows_.begin(), flows_.end(), [&](const MoneyFlow& flow) {
      return flow.from == from && flow.to == to;
    });
    if (known != flows_.end()) {
      known->amount += credits_of(amount);
    } else {
      flows_.push_back({std::string(from), std::string(to), credits_of(amount)});
    }
  }

 private:
  std::vector<MoneyFlow>& flows_;
};

/// Whether money has moved for a copy on the trusted tier, or for another one after the verdict.
bool pays_for_arbitration(const ledger::Record& record) {
  const bool moves =
      record.kind == ledger::TransferKind::transfer || record.kind == ledger::TransferKind::post;
  const bool is_of_it =
      record.reason == ledger::Reason::arbitration || record.reason == ledger::Reason::dispute;
  return moves && is_of_it && record.status == ledger::Status::booked;
}

}  // namespace

std::string_view Books::payer_of(core::JobId job,
                                 std::span<const core::RequesterGroup> groups) const {
  const auto group = requesters_.group_of(workload_.jobs[job.value].user);
  return group ? std::string_view(groups[*group].name) : "users";
}

void Books::sum_job(const ledger::JobRecord& job, const Population& population,
                    std::span<const core::RequesterGroup> groups) {
  Flows flows(figures_.flows);
  const std::string_view from = payer_of(job.id(), groups);
  const ledger::JobTotals totals = ledger::totals_of(job);
  figures_.paid += credits_of(totals.reward + totals.bounty_paid);
  figures_.fees += credits_of(totals.fee);
  figures_.arbitration += credits_of(totals.arbitration);
  figures_.unvested += credits_of(totals.pending);
  figures_.held += credits_of(totals.in_escrow);
  if (job.state == ledger::JobRecord::State::held) {
    figures_.held += credits_of(totals.held + totals.bounty_held);
  }
  const auto earns = [&](core::NodeId node, Amount amount, Amount pending) {
    const core::NodeId machine = nodes_[node.value].machine;
    machines_[machine.value].earned += credits_of(amount);
    machines_[machine.value].withheld += credits_of(pending);
    flows.add(from, population.label_of(machine), amount);
  };
  for (const auto& [replica, of_replica] : job.replicas) {
    Amount earned = of_replica.earned();
    Amount pending = of_replica.pending;
    if (of_replica.partners.has_value()) {
      for (const ledger::Partner& partner : *of_replica.partners) {
        const Amount due = partner.share_of(of_replica.pending);
        const Amount share = std::min(earned, partner.paid + due);
        earns(partner.node, share, due);
        earned -= share;
        pending -= due;
      }
    }
    earns(of_replica.node, earned, pending);
  }
  for (const ledger::BountyMoney& bounty : job.bounties) {
    figures_.held += credits_of(bounty.in_escrow());
    if (bounty.node) earns(*bounty.node, bounty.pending + bounty.paid, bounty.pending);
    figures_.unvested += credits_of(bounty.pending);
  }
  figures_.bounties += credits_of(totals.bounty_paid);
  flows.add(from, "platform fee", totals.fee);
  flows.add(from, "arbitration", totals.arbitration);
}

void Books::sum_arbitrations(const Population& population,
                             std::span<const core::RequesterGroup> groups) {
  const auto payee_of = [&](ledger::AccountId account) -> std::string_view {
    const ledger::AccountName name = ledger::parse_account_name(ledger_.names()[account]).value();
    if (name.kind != ledger::AccountKind::node) return "arbitration";
    const NodeMoney& node = nodes_[std::stoul(std::string(name.rest))];
    return node.trusted ? "arbitration" : population.label_of(node.machine);
  };
  Flows flows(figures_.flows);
  const ledger::Books& books = ledger_.books();
  for (std::uint32_t place = 0; place < books.size(); ++place) {
    const ledger::Record& record = books[place];
    if (!pays_for_arbitration(record)) continue;
    const ledger::AccountKind payer =
        ledger::parse_account_name(ledger_.names()[record.debit]).value().kind;
    switch (payer) {
      case ledger::AccountKind::user: {  // the bond of a dispute that was rejected
        const auto job = ledger::job_of(record.id);
        NEXA_ASSERT(job.has_value(), "a bond is of a job");
        figures_.arbitration += credits_of(record.amount);
        flows.add(payer_of(*job, groups), "arbitration", record.amount);
        break;
      }
      case ledger::AccountKind::slash:
        figures_.audits += credits_of(record.amount);
        flows.add("slashed stakes", payee_of(record.credit), record.amount);
        break;
      case ledger::AccountKind::fee:
        figures_.audits += credits_of(record.amount);
        flows.add("platform fee", payee_of(record.credit), record.amount);
        break;
      default:  // escrows are in the totals of their jobs, and `arb:cost` passes on what it gets
        break;
    }
  }
}

std::int64_t Books::attackers_markup_ppm(const core::NodeGroup& group) const {
  const std::int64_t usual = paid_ppm(group.spec);
  for (const core::BehaviourShare& share : group.behaviours) {
    const auto* const strategy = std::get_if<core::Strategy>(&share.behaviour);
    if (strategy == nullptr || usual == 0) continue;
    core::NodeSpec spec = group.spec;
    spec.price_per_core_hour = listed_price(spec);
    const std::int64_t own = paid_ppm(Attacker(*strategy).declared(spec));
    return std::max<std::int64_t>(coordinator::scaled(own - usual, 1'000'000, usual), 0);
  }
  return 0;
}

void Books::compare_attacker(const Population& population, std::span<const core::Credits> profits) {
  const std::string_view attacker = core::name_of(core::Strategy{});
  std::uint32_t number = 0;
  for (const core::NodeGroup& group : platform_.groups) {
    std::int64_t attackers = 0;
    std::int64_t honest = 0;
    core::Credits attackers_costs;  // per core hour
    core::Credits honest_profit;    // before the cost of computing
    Wide honest_computed = 0;
    const std::int64_t markup = attackers_markup_ppm(group);
    for (const std::uint32_t end = number + group.count; number < end; ++number) {
      const core::NodeId id{number};
      const Machine& machine = machines_[number];
      const core::Credits cost = providers_ ? providers_->cost_of(id) : core::Credits{};
      if (population.label_of(id) == attacker) {
        ++attackers;
        attackers_costs += cost;
        figures_.attacker_profit += profits[number];
      } else if (population.intent_of(id) == core::Intent::honest) {
        ++honest;
        honest_computed += machine.computed.count();
        honest_profit += profits[number] + cost_of(machine.computed.count(), cost) +
                         core::Credits::from_micro(
                             coordinator::scaled(machine.earned.micro(), markup, 1'000'000));
      }
    }
    if (honest == 0) continue;
    // What the attacker's machines, with their own costs, would have made of the same work.
    figures_.honest_profit +=
        core::Credits::from_micro(honest_profit.micro() / honest * attackers) -
        cost_of(honest_computed / honest, attackers_costs);
  }
}

void Books::find_honest_return(const Population& population,
                               std::span<const core::Credits> profits) {
  if (!providers_) return;
  std::uint32_t number = 0;
  for (const core::NodeGroup& group : platform_.groups) {
    core::Credits earned;
    core::Credits costs;
    bool has_computed = false;
    for (const std::uint32_t end = number + group.count; number < end; ++number) {
      const Machine& machine = machines_[number];
      if (nodes_[machine.name.value].trusted ||
          population.intent_of(core::NodeId{number}) != core::Intent::honest) {
        continue;
      }
      earned += machine.earned;
      costs += machine.earned - profits[number];
      has_computed = has_computed || machine.computed.count() > 0;
    }
    if (!has_computed || costs <= core::Credits{}) continue;
    const double ratio = static_cast<double>(earned.micro()) / static_cast<double>(costs.micro());
    figures_.honest_return = std::min(ratio, figures_.honest_return.value_or(ratio));
  }
}

void Books::sum_behaviours(const Population& population, core::Time end) {
  std::vector<std::int64_t> earnings;
  std::vector<core::Credits> profits(machines_.size());
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    const core::Credits lost = credits_of(lost_stake(core::NodeId{node}));
    machines_[nodes_[node].machine.value].slashed += lost;
    figures_.slashed += lost;
  }
  for (std::uint32_t number = 0; number < machines_.size(); ++number) {
    Machine& machine = machines_[number];
    const NodeMoney& now_called = nodes_[machine.name.value];
    if (now_called.trusted) continue;
    if (machine.present) machine.was_present += end - machine.since;
    earnings.push_back(machine.earned.micro());
    const core::NodeId id{number};
    const std::string_view label = population.label_of(id);
    auto known = std::find_if(figures_.behaviours.begin(), figures_.behaviours.end(),
                              [&](const BehaviourMoney& one) { return one.name == label; });
    if (known == figures_.behaviours.end()) {
      figures_.behaviours.push_back(
          {.name = std::string(label), .intent = population.intent_of(id)});
      known = figures_.behaviours.end() - 1;
    }
    const core::Credits before = known->profit();
    ++known->nodes;
    known->earned += machine.earned;
    known->withheld += machine.withheld;
    known->slashed += machine.slashed;
    known->fees += machine.fees;
    if (providers_) {
      known->computing += cost_of(machine.computed.count(), providers_->cost_of(id));
      known->idling += cost_of(Wide{machine.was_present.count()} * machine.cores,
                               setup_.economy->idle_cost_per_core_hour);
    }
    profits[number] = known->profit() - before;
  }
  find_honest_return(population, profits);
  compare_attacker(population, profits);
  figures_.gini = gini_of(std::move(earnings));
}

CreditFigures Books::summarise(const Population& population,
                               std::span<const core::RequesterGroup> groups,
                               const ValidationFigures& validation, core::Time end) {
  // Whatever was not booked is missing from the figures, so none are better than wrong ones.
  NEXA_ASSERT(paymaster_.failures().empty(), "something could not be booked");
  const ledger::JobMoney& money = paymaster_.money();
  for (const core::JobId job : money.known_jobs()) {
    money.prefetch(core::JobId{job.value + 8}, core::Prefetch::record);
    money.prefetch(core::JobId{job.value + 4}, core::Prefetch::parts);
    prefetch_payees(core::JobId{job.value + 2});
    sum_job(*money.peek(job), population, groups);
  }
  sum_arbitrations(population, groups);
  sum_behaviours(population, end);
  figures_.minted = credits_of(ledger::totals(ledger_).minted.magnitude);
  figures_.unpaid = credits_of(paymaster_.unpaid());
  figures_.audits += figures_.unpaid;
  figures_.transfers += ledger_.books().size();
  const std::uint64_t right = validation.jobs_accepted - validation.wrong_accepted;
  const core::Credits spent =
      figures_.paid + figures_.fees + figures_.arbitration + figures_.audits;
  if (right > 0) {
    figures_.cost_per_valid_result =
        core::Credits::from_micro(spent.micro() / static_cast<std::int64_t>(right));
  }
  return figures_;
}

}  // namespace nexa::simulator
