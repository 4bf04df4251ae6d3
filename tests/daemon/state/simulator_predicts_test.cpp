// The simulator predicts nexad. A backlog on unlike nodes, with outages and liars, gives both the
// same placements, verdicts and balances.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "core/rng.hpp"
#include "daemon/state/admission.hpp"
#include "ledger/policy_descriptor.hpp"
#include "tests/daemon/state/two_hosts.hpp"

namespace nexa::daemon::simulator_predicts_test {
namespace {

using namespace two_hosts;

constexpr std::uint32_t job_count = 400;
constexpr std::uint32_t volunteers = 14;
constexpr std::uint32_t users = 3;

std::string unlike_nodes(const std::string& settings) {
  std::string text = "name: test.example/main\nwelcome: 1000000\nnodes:\n";
  for (std::uint32_t node = 0; node < volunteers; ++node) {
    text += fmt::format(
        "  - {{name: n{}, tier: cpu, owner: lab-{}, cores: {}, memory: {} GiB, speed: {}.{}, "
        "price: 0.{}, stake: 10}}\n",
        node, std::max(node, 2U), 1 << node % 3, 4 + node % 5, 1 + node % 2, 100 + 37 * node,
        node % 4 * 3);
  }
  return text +
         "  - {name: 'hpc[1-2]', tier: hpc, owner: centre, cores: 4, memory: 64 GiB, speed: "
         "1.7}\n" +
         settings;
}

/// The accounts of nodes and of the platform. The hosts fund users and stakes in their own ways.
std::string balances_of(const ledger::Ledger& ledger, const ledger::JobMoney& money) {
  std::string text;
  const auto add = [&](const std::string& name) {
    const auto account = ledger.names().find(name);
    text +=
        name + ' ' + ledger::to_decimal(account ? ledger.account(*account).balance().magnitude : 0);
    text += '\n';
  };
  for (std::uint32_t node = 0; node < volunteers + 2; ++node) {
    add("node:" + std::to_string(node));
    if (node < volunteers) add("stake:" + std::to_string(node));
    text += "unvested " + ledger::to_decimal(money.pending_rewards(NodeId{node})) + '\n';
  }
  for (const char* const name : {"fee:platform", "slash:pool", "arb:cost"}) add(name);
  for (std::uint32_t job = 1; job <= job_count; ++job) {
    const ledger::JobTotals totals = money.totals(JobId{job}).value();
    text += fmt::format("job {} {} {}\n", job, ledger::to_decimal(totals.held),
                        ledger::to_decimal(totals.refund));
  }
  return text;
}

/// In the order of time, in which a difference has its cause before it.
template <class Jobs>
std::vector<std::string> starts_of(const Jobs& jobs) {
  std::vector<std::string> starts;
  for (const auto& [id, job] : jobs) {
    for (const ReplicaRecord& one : job.replicas) {
      starts.push_back(fmt::format("{:12} us: replica {}.{} on node {}",
                                   one.started.time_since_epoch().count(), id.value,
                                   one.replica.value, one.node.value));
    }
  }
  std::sort(starts.begin(), starts.end());
  starts.emplace_back("no more");
  return starts;
}

std::string first_difference(const std::vector<std::string>& nexad,
                             const std::vector<std::string>& simulator) {
  const auto [one, other] = std::ranges::mismatch(nexad, simulator);
  return one == nexad.end() ? "" : "nexad " + *one + "; simulator " + *other;
}

class SimulatorPredicts {
 public:
  SimulatorPredicts(const std::string& settings, std::uint64_t seed)
      : cluster_(unlike_nodes(settings), core::Time{}), seed_(seed) {}

  void compare() {
    const core::Workload workload = submit_jobs();
    const core::Platform platform = platform_of(
        *cluster_, {{NodeId{3}, core::Saboteur{.rate_ppm = 300'000}},
                    {NodeId{5}, core::Colluder{.jobs_ppm = 100'000}},
                    {NodeId{8}, core::Colluder{.jobs_ppm = 100'000}},
                    {NodeId{9}, core::Straggler{.rate_ppm = 200'000, .slowdown_permille = 1900}},
                    {NodeId{10}, core::Sleeper{.build = 12}}});
    const core::FailureTrace outages = drain_nodes();
    Witness witness(*cluster_, job_count, false);
    simulator::SimulationOptions options;
    options.observer = &witness;
    simulator::ValidatedSimulation simulation(
        platform, workload, *scheduler::parse_policy_set(cluster_->setup().policy.text),
        simulated_setup(outages), seed_, options);
    const simulator::SimulationResult result = simulation.run();
    ASSERT_GT(result.validation->attribution.control_jobs, 0U);
    witness.jobs.erase(JobId{0});
    replay(witness.facts);
    ASSERT_EQ(first_difference(starts_of(cluster_->jobs()), starts_of(witness.jobs)), "");
    for (const auto& [id, job] : witness.jobs) {
      ASSERT_NE(cluster_->find(id), nullptr) << "job " << id.value;
      ASSERT_EQ(text_of(cluster_[id]), text_of(job)) << "job " << id.value;
    }
    EXPECT_EQ(text_of(cluster_->coordinator().validator(), volunteers),
              text_of(simulation.validator(), volunteers));
    const simulator::Books& books = *simulation.books();
    EXPECT_EQ(balances_of(cluster_->ledger(), cluster_->paymaster().money()),
              balances_of(books.ledger(), books.paymaster().money()));
    cluster_->check();
  }

 private:
  [[nodiscard]] std::int64_t draw(std::uint32_t entity, std::uint32_t what,
                                  std::uint64_t bound) const {
    return static_cast<std::int64_t>(
        core::random_below({seed_, core::RandomStream::test, entity, what}, bound));
  }

  /// All at the start, because the hosts number control jobs differently while jobs arrive.
  core::Workload submit_jobs() {
    core::Workload workload;
    core::JobDescription job = small_job();
    job.time_limit = core::seconds(600);
    for (const std::uint32_t cores : {1U, 2U, 4U}) {
      job.resources.cores = cores;
      plan_ = plan_job(*cluster_, job, "user1").value();
      workload.request_classes.push_back(plan_.request);
    }
    // nexad counts jobs from 1, so job 0 asks for what no node has. It has the mean value of the
    // others, on which the audit rates depend.
    workload.request_classes.emplace_back().per_slot.cores = 1080;
    workload.jobs.emplace_back().request_class = 3;
    workload.jobs.back().time_limit = core::seconds(1);
    workload.jobs.back().user = 1;
    for (std::uint32_t number = 1; number <= job_count; ++number) {
      core::WorkloadJob& added = workload.jobs.emplace_back();
      added.request_class = number % 10 == 0 ? 2 : number % 4 == 0 ? 1 : 0;
      added.submit = core::at_seconds(1 + number / 100);
      added.run_time = core::seconds(60) + core::Duration{draw(number, 0, 240'000'000)};
      added.time_limit = plan_.limit;
      added.user = 1 + (number - 1) % users;
      job.resources.cores = workload.request_classes[added.request_class].per_slot.cores;
      facts_.push_back({added.submit, JobAsked{.job = JobId{number},
                                               .user = "user" + std::to_string(added.user),
                                               .description = job}});
    }
    return workload;
  }

  core::FailureTrace drain_nodes() {
    core::FailureTrace trace{
        .nodes = volunteers + 2, .length = {}, .outages = {}, .names_nodes = true};
    for (std::uint32_t node = 0; node < volunteers; ++node) {
      const core::Time start = core::at_seconds(100) + core::Duration{draw(node, 1, 2'000'000'000)};
      const core::Time end = start + core::Duration{draw(node, 2, 900'000'000)};
      trace.outages.push_back({node, start, end});
      trace.length = std::max(trace.length, end.time_since_epoch());
      const std::string name = 'n' + std::to_string(node);
      facts_.push_back({start, NodeDrained{.node = name, .undo = false, .by = "root"}});
      facts_.push_back({end, NodeDrained{.node = name, .undo = true, .by = "root"}});
    }
    return trace;
  }

  simulator::ValidationSetup simulated_setup(const core::FailureTrace& outages) {
    simulator::ValidationSetup setup = setup_of(cluster_, plan_);
    const formats::CreditSource& credits = cluster_->setup().credits;
    setup.credits.emplace();
    const ledger::CreditRules& rules = credits;
    static_cast<ledger::CreditRules&>(*setup.credits) = rules;
    setup.credits->price = ledger::make_price_policy(credits.price).value();
    setup.credits->reward = ledger::make_reward_policy(credits.reward).value();
    setup.credits->economy = {.stake = core::Credits::whole(10), .probation_jobs = 0};
    // The simulator values a job by its whole limit, and nexad without the time for uploads.
    setup.value_per_core_hour = core::Credits::whole(5);
    setup.availability = {{.model = {}, .trace = &outages}};
    return setup;
  }

  void replay(const std::vector<TimedFact>& simulated) {
    facts_.insert(facts_.end(), simulated.begin(), simulated.end());
    std::stable_sort(facts_.begin(), facts_.end(),
                     [](const TimedFact& a, const TimedFact& b) { return a.time < b.time; });
    for (const TimedFact& one : facts_) {
      if (one.time > simulated.back().time) break;
      wake_until(cluster_, one.time);
      // A fact that nexad refuses shows in the jobs, where the cause is easier to see.
      if (!cluster_.tell_at(one.time, one.fact)) break;
    }
    wake_until(cluster_, simulated.back().time);
  }

  TestCluster cluster_;
  std::uint64_t seed_;
  JobPlan plan_;
  std::vector<TimedFact> facts_;
};

void expect_prediction(const std::string& policy, const std::string& validation,
                       const std::string& credits, std::uint64_t seed) {
  const std::string settings = fmt::format(
      "policy: {}\nvalidation: {{value: 6, {}}}\ncredits: {{{}}}\n", policy, validation, credits);
  SCOPED_TRACE(settings + "seed " + std::to_string(seed));
  SimulatorPredicts(settings, seed).compare();
}

const char* const arbitrated = "policy: arbitrated, target_nresults: 1, trusted_tier: hpc";

TEST(SimulatorPredictsNexad, UnderEachValidationPolicy) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    expect_prediction("fcfs+easy", arbitrated, "", seed);
    expect_prediction("fcfs+easy", "policy: fixed, trusted_tier: hpc", "", seed);
  }
  expect_prediction("fcfs+easy", "policy: adaptive, target_nresults: 1, trusted_tier: hpc", "", 4);
  expect_prediction("fcfs+easy", "policy: credibility, trusted_tier: hpc", "", 5);
}

TEST(SimulatorPredictsNexad, UnderOtherSchedulingPolicies) {
  expect_prediction("fcfs+easy+cheapest_first", arbitrated, "", 6);
  expect_prediction("sjf+none+fastest_first", arbitrated, "", 7);
  expect_prediction("fcfs+conservative", arbitrated, "", 8);
}

TEST(SimulatorPredictsNexad, UnderEachPriceAndRewardPolicy) {
  std::uint64_t seed = 10;
  for (const char* const credits :
       {"price: linear", "price: work_unit", "reward: peer_median", "reward: quality_weighted",
        "reward: credit_new", "pays_for: time", "highest_price: 2, lowest_price: 0.5",
        "price: 'posted_stream:per_core=true', stream: vested",
        "price: posted_stream, stream: vested, stake_per_replica: 2, dispute_window: 1h"}) {
    expect_prediction("fcfs+easy", arbitrated, credits, ++seed);
  }
}

}  // namespace
}  // namespace nexa::daemon::simulator_predicts_test
