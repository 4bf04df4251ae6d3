// A large run packs and drops records. With a low threshold a small run does too, and must give
// the same results as without.
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <tuple>

#include "tests/simulator/validated_runs.hpp"

namespace nexa::simulator::large_runs_test {
namespace {

constexpr std::size_t low_threshold = 24;

class Rows final : public ResultSink {
 public:
  void add(const core::JobOutcome& /*outcome*/) override {}
  void add_replica(const coordinator::ReplicaRecord& row) override {
    replicas.emplace(row.job, row.replica, row.node, row.state, row.end, row.wrong, row.cores);
  }
  void add_transfer(const coordinator::TransferRecord& row) override {
    transfers.add(static_cast<std::uint64_t>(row.amount));
    transfers.add(std::uint64_t{row.debit.value} << 32U | row.credit.value);
  }

  std::multiset<std::tuple<core::JobId, core::ReplicaId, core::NodeId, validator::ReplicaState,
                           core::Time, bool, std::uint64_t>>
      replicas;
  core::StreamHash transfers;
};

struct Ending {
  SimulationResult result;
  std::size_t money_records = 0;
  std::size_t ledger_records = 0;
  std::size_t accounts = 0;
};

Ending simulate(const ValidationSetup& setup, std::size_t threshold, Rows* rows) {
  const core::Platform platform = testing::platform_of(
      {{.behaviour = core::Saboteur{.rate_ppm = 300'000}, .nodes = 12, .whitewash_after = 1}});
  core::Workload workload = testing::workload_for(platform, testing::Size::full);
  for (std::size_t job = 0; job < workload.jobs.size(); job += 20) workload.jobs[job].slots = 2;
  auto policies = scheduler::parse_policy_set("fcfs+easy").value();
  policies.spreads_work = true;
  SimulationOptions options;
  options.sweep_threshold = options.packing_threshold = threshold;
  options.results = rows;
  options.record_replicas = rows != nullptr;
  ValidatedSimulation simulation(platform, workload, std::move(policies), setup, 5, options);
  SimulationResult result = simulation.run();
  const Books& books = *simulation.books();
  books.check();
  return {std::move(result), books.paymaster().money().job_count(), books.ledger().books().size(),
          books.ledger().names().count()};
}

auto figures_of(const SimulationResult& result) {
  const CreditFigures& money = *result.credits;
  std::set<std::tuple<std::string, std::string, std::int64_t>> amounts;
  for (const MoneyFlow& flow : money.flows)
    amounts.emplace(flow.from, flow.to, flow.amount.micro());
  for (const BehaviourMoney& one : money.behaviours) {
    amounts.emplace(one.name, "profit", one.profit().micro());
    amounts.emplace(one.name, "withheld", one.withheld.micro());
  }
  return std::tuple(result.command_hash, result.jobs.unfinished, result.validation->wrong_accepted,
                    result.validation->revised, money.minted, money.paid, money.bounties,
                    money.unvested, money.held, money.slashed, money.fees, money.arbitration,
                    money.unpaid, money.transfers, money.gini, money.disputes, amounts);
}

ValidationSetup paid_setup() {
  ValidationSetup setup = testing::setup_of(validator::RedundancyPolicy::arbitrated);
  setup.credits.emplace();
  setup.credits->price = ledger::make_price_policy("flat_per_tier").value();
  setup.credits->reward = ledger::make_reward_policy("as_priced").value();
  return setup;
}

/// Windows so short that most jobs become final within the run.
ValidationSetup quickly_vesting_setup() {
  ValidationSetup setup = paid_setup();
  setup.config.vest_results = 10;
  setup.credits->dispute_window = core::seconds(600);
  return setup;
}

void expect_no_difference(const ValidationSetup& setup) {
  Rows whole_rows;
  Rows packed_rows;
  const auto whole = figures_of(simulate(setup, SIZE_MAX, &whole_rows).result);
  EXPECT_EQ(figures_of(simulate(setup, low_threshold, &packed_rows).result), whole);
  EXPECT_EQ(figures_of(simulate(setup, low_threshold, nullptr).result), whole);
  EXPECT_TRUE(packed_rows.replicas == whole_rows.replicas);
  EXPECT_EQ(packed_rows.transfers.value(), whole_rows.transfers.value());
}

TEST(LargeRun, GivesTheSameResultsWithDefaults) {
  expect_no_difference(paid_setup());
}

TEST(LargeRun, GivesTheSameResultsWithDisputesBountiesAndOutages) {
  ValidationSetup setup = quickly_vesting_setup();
  setup.requesters = {{.name = "restless",
                       .bounty = core::Credits::whole(1),
                       .cancel_ppm = 50'000,
                       .dispute_ppm = 100'000,
                       .notice_ppm = 500'000}};
  setup.faults.bank_down = {{core::at_seconds(3600), core::seconds(1800)}};
  expect_no_difference(setup);
}

TEST(LargeRun, GivesTheSameResultsWithStreamsAndStakes) {
  ValidationSetup setup = quickly_vesting_setup();
  setup.credits->price = ledger::make_price_policy("posted_stream:rate=100").value();
  setup.credits->stream = ledger::StreamMode::vested;
  setup.credits->economy.emplace().stake = core::Credits::whole(5);
  setup.credits->economy->probation_jobs = 5;
  setup.credits->stake_per_replica = core::Credits::whole(1);
  expect_no_difference(setup);
}

TEST(LargeRun, ForgetsJobsThatAreFinal) {
  Rows rows;
  const Ending whole = simulate(quickly_vesting_setup(), SIZE_MAX, &rows);
  const Ending packed = simulate(quickly_vesting_setup(), low_threshold, &rows);
  EXPECT_LT(packed.money_records, whole.money_records / 3);
  EXPECT_LT(packed.ledger_records, whole.ledger_records / 10);
  EXPECT_LT(packed.accounts, whole.accounts / 2);
}

}  // namespace
}  // namespace nexa::simulator::large_runs_test
