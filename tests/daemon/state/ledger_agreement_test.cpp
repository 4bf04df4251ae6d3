// The same jobs on the same nodes must cost the same in nexad and in the simulator.
#include <gtest/gtest.h>

#include <initializer_list>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "daemon/state/admission.hpp"
#include "simulator/results/validation_observer.hpp"
#include "simulator/run/validated_simulation.hpp"
#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::ledger_agreement_test {
namespace {

using core::JobId;

constexpr std::uint32_t job_count = 6;

/// Nodes differ in speed, so no two replicas end at the same instant.
std::string cluster_file(const std::string& credits) {
  return R"(name: test.example/main
nodes:
  - {name: a, tier: cpu, owner: a, cores: 2, memory: 4 GiB, speed: 0.5}
  - {name: b, tier: cpu, owner: b, cores: 2, memory: 4 GiB, speed: 2}
  - {name: c, tier: hpc, owner: c, cores: 64, memory: 512 GiB}
validation: {policy: fixed, target_nresults: 2, min_quorum: 2, trusted_tier: hpc}
welcome: 100000
credits: {fee: 0.025, arbitration_copies: 3, dispute_window: 30d, )" +
         credits + "}\n";
}

core::Time submission_time(std::uint32_t job) {
  return core::at_seconds(std::int64_t{1000} * job);
}

/// Records when the simulated nodes report their results.
class Reports final : public simulator::ValidationObserver {
 public:
  void on_identity(core::NodeId, core::NodeId, core::OwnerId, const validator::Validator&,
                   core::Time) override {}
  void on_answer(JobId job, core::ReplicaId replica, core::NodeId, bool, core::Time now) override {
    by_job[job].emplace_back(now, replica);
  }
  void on_fact(const validator::Fact&, const validator::Validator&, core::Time) override {}
  void on_commands(std::span<const coordinator::CoordinatorCommand>, const validator::Validator&,
                   core::Time) override {}

  std::map<JobId, std::vector<std::pair<core::Time, core::ReplicaId>>> by_job;
};

/// What was held and charged for each job, and the accounts that its money went through. Users'
/// accounts are left out, because the two hosts fund them differently.
std::map<std::string, std::string> money_of(const ledger::Ledger& ledger,
                                            const ledger::JobMoney& money) {
  const auto text_of = [](std::initializer_list<ledger::Amount> amounts) {
    std::string text;
    for (const ledger::Amount amount : amounts) text += ledger::to_decimal(amount) + ' ';
    return text;
  };
  std::map<std::string, std::string> found;
  for (std::uint32_t job = 1; job <= job_count; ++job) {
    const ledger::JobTotals totals = money.totals(JobId{job}).value();
    found["job " + std::to_string(job)] =
        text_of({totals.held, totals.reward, totals.fee, totals.arbitration, totals.refund});
  }
  for (std::uint32_t number = 1; number <= ledger.names().size(); ++number) {
    const std::string name(ledger.names()[ledger::AccountId{number}]);
    const ledger::Account& account = ledger.account(ledger::AccountId{number});
    if (name.starts_with("user:") || name == "op:mint" || account == ledger::Account{}) continue;
    found[name] = text_of({account.debits_pending, account.debits_posted, account.credits_pending,
                           account.credits_posted});
  }
  return found;
}

class LedgerAgreement : public ::testing::Test {
 protected:
  LedgerAgreement() {
    job_.resources.cores = 2;
    job_.time_limit = core::seconds(300);
  }

  /// Job N takes 10 N seconds at reference speed. Returns what the first job was charged.
  ledger::Amount compare(const std::string& credits) {
    SCOPED_TRACE(credits);
    TestCluster cluster(cluster_file(credits), core::Time{});
    const JobPlan plan = plan_job(*cluster, job_, "alice").value();
    const core::Platform platform = platform_like(*cluster);
    const core::Workload workload = workload_like(plan);
    Reports reports;
    simulator::SimulationOptions options;
    options.observer = &reports;
    simulator::ValidationSetup setup = setup_like(*cluster, plan);
    setup.config.lottery_secret = std::get<Founded>(cluster.log().front().fact).secret;
    simulator::ValidatedSimulation simulation(
        platform, workload, *scheduler::parse_policy_set(cluster->setup().policy.text), setup, 1,
        options);
    simulation.run();
    for (std::uint32_t number = 1; number <= job_count; ++number) {
      const JobId job{number};
      EXPECT_TRUE(cluster.tell_at(submission_time(number),
                                  JobAsked{.job = job, .user = "alice", .description = job_}));
      for (const auto& [time, replica] : reports.by_job.at(job)) {
        EXPECT_TRUE(cluster.tell_at(
            time, ReplicaCommitted{.job = job, .replica = replica, .commitment = {}, .usage = {}}));
        ResultRevealed revealed;
        revealed.job = job;
        revealed.replica = replica;
        EXPECT_TRUE(cluster.tell_at(time, revealed));
      }
    }
    const simulator::Books& books = *simulation.books();
    EXPECT_EQ(money_of(cluster->ledger(), cluster->paymaster().money()),
              money_of(books.ledger(), books.paymaster().money()));
    const ledger::JobTotals first = cluster->paymaster().money().totals(JobId{1}).value();
    return first.reward + first.fee;
  }

  core::JobDescription job_ = small_job();

 private:
  static core::Platform platform_like(const Cluster& cluster) {
    core::Platform platform;
    platform.tiers.resize(core::max_tiers);
    platform.owners.resize(cluster.nodes().size() + 1);
    for (const NodeRecord& node : cluster.nodes()) {
      platform.groups.emplace_back().spec = node.spec;
    }
    return platform;
  }

  static core::Workload workload_like(const JobPlan& plan) {
    core::Workload workload;
    // nexad counts jobs from 1, so job 0 asks for what no node has.
    workload.request_classes = {plan.request, plan.request};
    workload.request_classes[0].per_slot.cores = 1000;
    for (std::uint32_t number = 0; number <= job_count; ++number) {
      core::WorkloadJob& job = workload.jobs.emplace_back();
      job.request_class = number == 0 ? 0 : 1;
      job.submit = submission_time(number);
      job.run_time = core::seconds(std::int64_t{10} * number);
      job.time_limit = plan.limit;
    }
    return workload;
  }

  static simulator::ValidationSetup setup_like(const Cluster& cluster, const JobPlan& plan) {
    const formats::ClusterFile& file = cluster.setup();
    simulator::ValidationSetup setup;
    setup.rules = plan.rules;
    setup.config = file.validation.config();
    setup.trusted_tiers = cluster.tiers().numbers_of(file.trusted_tier);
    setup.sha256 = base::sha256_of_parts;
    simulator::CreditSetup credits;
    const ledger::CreditRules& rules = file.credits;
    static_cast<ledger::CreditRules&>(credits) = rules;
    credits.price = ledger::make_price_policy(file.credits.price).value();
    credits.reward = ledger::make_reward_policy(file.credits.reward).value();
    setup.credits = credits;
    return setup;
  }
};

// The first job runs for 20 s on node a and for 5 s on node b, on two cores.
TEST_F(LedgerAgreement, UnderPricesByTime) {
  const auto by_time = [this](const std::string& credits) {
    compare(credits);
    return compare(credits + ", pays_for: time");
  };
  EXPECT_EQ(by_time("price: 'flat_per_tier:rates=3600000,fixed=7'"), 50'014U);
  EXPECT_EQ(by_time("price: 'linear:per_second=10,per_core_second=1,per_gib_second=0'"), 300U);
  EXPECT_GT(by_time("price: 'linear:per_gib_second=3.5'"), 0U);
  EXPECT_EQ(by_time("price: 'posted_stream:rate=4,seconds=1', stream: vested"), 100U);
  EXPECT_EQ(by_time("price: 'posted_stream:rate=4,seconds=1', reward: peer_median"), 40U);
}

TEST_F(LedgerAgreement, UnderWorkUnitsWhichDependNeitherOnTheNodeNorOnTheTimeLimit) {
  EXPECT_EQ(compare("price: 'work_unit:rate=100'"), 2 * 2000U);
  job_.time_limit = core::seconds(3000);
  EXPECT_EQ(compare("price: 'work_unit:rate=100'"), 2 * 2000U);
}

TEST(WorkUnits, BillTheTimeLimitUnderTheReleasedRules) {
  TestCluster cluster(cluster_file("price: 'work_unit:rate=100'"));
  ASSERT_TRUE(cluster.tell(RulesChanged{validator::RuleSet::strikes}));
  const JobId job = cluster.ask(small_job());
  cluster.answer_all(job, "42");
  const ledger::JobTotals totals = cluster->paymaster().money().totals(job).value();
  EXPECT_EQ(totals.reward + totals.fee, 2 * (60 + 120) * 100U)
      << "with the time to upload the result";
}

}  // namespace
}  // namespace nexa::daemon::ledger_agreement_test
