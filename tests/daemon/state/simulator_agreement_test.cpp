// One core, two hosts. Nodes of the simulator answer, lie, crash and fall silent; a daemon's
// cluster is told the same of its own nodes, at the same times. Both have to decide alike: where
// replicas run, what becomes of them, which result is canonical, and what nodes are held
// responsible for.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>

#include "daemon/state/admission.hpp"
#include "simulator/run/validated_simulation.hpp"
#include "tests/daemon/state/two_hosts.hpp"

namespace nexa::daemon::simulator_agreement_test {
namespace {

using namespace two_hosts;
using validator::ReplicaState;

constexpr std::uint32_t jobs_of_a_run = 100;

/// Each node has a speed of its own, and each job a length, so that no two replicas end at one
/// instant.
std::string many_nodes(validator::RuleSet rules) {
  std::string text = "name: test.example/main\npolicy: fcfs+easy\nnodes:\n";
  for (int node = 10; node < 26; ++node) {
    const std::string number = std::to_string(node);
    text += "  - {name: cpu-" + number + ", tier: cpu, owner: lab-" + number +
            ", cores: 1, memory: 4 GiB, stake: 10, speed: 1." + number + "}\n";
  }
  for (const char* const number : {"1", "2"}) {
    text += std::string("  - {name: hpc-") + number +
            ", tier: hpc, owner: centre, cores: 64, memory: 512 GiB, stake: 100, speed: 1.3" +
            number + "}\n";
  }
  return text +
         "validation: {policy: fixed, target_nresults: 2, min_quorum: 2, trusted_tier: hpc, "
         "value: 3, rules: " +
         std::string(name_of(rules)) +
         "}\n"
         "credits: {price: 'flat_per_tier:rates=3600000,fixed=10000', fee: 0.025}\n"
         "welcome: 100000\n";
}

std::string with_five_tiers(std::string text) {
  for (int i = 0; text.find("tier: cpu") != std::string::npos; ++i)
    text.replace(text.find("tier: cpu"), 9, "tier: t" + std::to_string(i / 4));
  while (text.find("tier: hpc") != std::string::npos)
    text.replace(text.find("tier: hpc"), 9, "tier: t4");
  text += "tiers:\n";
  for (int i = 0; i < 5; ++i)
    text += "  - {name: t" + std::to_string(i) +
            ", doc: d, any_of: [{name: r, all_of: {physical_cores: 1}}]}\n";
  return text;
}

/// What happens to nodes that are not all honest.
struct Scene {
  std::map<NodeId, core::Behaviour> behaviours;
  std::optional<core::Outage> outage;  ///< of one node, by its number
  bool unseen = false;  ///< what is given back was computed, but could not be looked at here
  std::uint32_t jobs = jobs_of_a_run;
  validator::RuleSet rules = validator::default_rule_set;
  bool has_own_tiers = false;
};

Scene under_strikes() {
  Scene scene;
  scene.rules = validator::RuleSet::strikes;
  return scene;
}

// --- the same cluster and the same jobs for both hosts

core::Time submission_of(std::uint32_t job) {
  const std::uint32_t position = job - 1;  // two jobs at a time
  return core::at_seconds(std::int64_t{2000} * (1 + position / 2) +
                          std::int64_t{10} * (position % 2));
}

core::Workload workload_of(const JobPlan& plan, std::uint32_t jobs) {
  core::Workload workload;
  core::Request impossible = plan.request;
  impossible.per_slot.memory_kib = std::uint64_t{1} << 40;
  workload.request_classes = {plan.request, impossible};
  core::WorkloadJob job;
  job.run_time = core::seconds(60);
  job.time_limit = plan.limit;
  job.user = 1;
  // Daemons count jobs from 1. Number 0 is there for the simulator alone, and can run nowhere.
  job.request_class = 1;
  workload.jobs.push_back(job);
  job.request_class = 0;
  for (std::uint32_t number = 1; number <= jobs; ++number) {
    job.submit = submission_of(number);
    job.run_time += core::Duration{1013};
    workload.jobs.push_back(job);
  }
  return workload;
}

struct Simulated {
  std::map<JobId, JobRecord> jobs;
  std::vector<TimedFact> facts;  ///< what happened to replicas
  std::string standings;

  [[nodiscard]] const ReplicaRecord& first_of(std::uint32_t job) const {
    return jobs.at(JobId{job}).replicas.front();
  }
  [[nodiscard]] bool has(ReplicaState state) const {
    return std::any_of(jobs.begin(), jobs.end(), [state](const auto& job) {
      const auto& replicas = job.second.replicas;
      return std::any_of(replicas.begin(), replicas.end(), [state](const ReplicaRecord& replica) {
        return replica.verdict.state == state;
      });
    });
  }
};

Simulated simulate(TestCluster& cluster, const JobPlan& plan, const Scene& scene) {
  const core::Platform platform = platform_of(*cluster, scene.behaviours);
  const core::Workload workload = workload_of(plan, scene.jobs);
  simulator::ValidationSetup setup = setup_of(cluster, plan);
  core::FailureTrace trace;
  if (scene.outage) {
    trace.nodes = 1;
    trace.length = scene.outage->end.time_since_epoch();
    trace.outages = {{0, scene.outage->start, scene.outage->end}};
    simulator::GroupAvailability availability;
    availability.model.group = platform.groups[scene.outage->node].name;
    availability.trace = &trace;
    setup.availability = {availability};
  }
  Witness witness(*cluster, scene.jobs, scene.unseen);
  simulator::SimulationOptions options;
  options.observer = &witness;
  simulator::ValidatedSimulation simulation(
      platform, workload, *scheduler::parse_policy_set(cluster->setup().policy.text), setup, 5,
      options);
  simulation.run();
  witness.jobs.erase(JobId{0});
  return {std::move(witness.jobs), std::move(witness.facts),
          text_of(simulation.validator(), platform.groups.size())};
}

class SimulatorAgreement : public ::testing::Test {
 protected:
  /// Lets both hosts decide, compares, and returns what the simulator's has decided.
  Simulated compare(const Scene& scene) {
    TestCluster cluster(
        scene.has_own_tiers ? with_five_tiers(many_nodes(scene.rules)) : many_nodes(scene.rules),
        core::Time{});
    const JobPlan plan = plan_job(*cluster, job_, "alice").value();
    Simulated simulated = simulate(cluster, plan, scene);
    for (const TimedFact& one : facts_of(*cluster, scene, simulated)) {
      wake_until(cluster, one.time);
      const auto told = cluster.tell_at(one.time, one.fact);
      EXPECT_TRUE(told) << told.error().message;
      if (!told) return simulated;
    }
    EXPECT_EQ(simulated.jobs.size() + 1, cluster->next_job().value);
    for (const auto& [id, job] : simulated.jobs) {
      const std::string decided = text_of(cluster[id]);
      EXPECT_EQ(decided, text_of(job)) << "job " << id.value;
      if (decided != text_of(job)) return simulated;
    }
    EXPECT_EQ(text_of(cluster->coordinator().validator(), cluster->nodes().size()),
              simulated.standings);
    cluster->check();
    return simulated;
  }

  core::JobDescription job_ = small_job();

 private:
  /// In the order of time: jobs, nodes that go and come back, and then what replicas do.
  std::vector<TimedFact> facts_of(const Cluster& cluster, const Scene& scene,
                                  const Simulated& simulated) const {
    std::vector<TimedFact> facts;
    for (std::uint32_t number = 1; number <= scene.jobs; ++number) {
      facts.push_back({submission_of(number),
                       JobAsked{.job = JobId{number}, .user = "alice", .description = job_}});
    }
    if (scene.outage) {
      const std::string name = cluster.nodes()[scene.outage->node].node.name;
      facts.push_back(
          {scene.outage->start, NodeDrained{.node = name, .undo = false, .by = "root"}});
      facts.push_back({scene.outage->end, NodeDrained{.node = name, .undo = true, .by = "root"}});
    }
    facts.insert(facts.end(), simulated.facts.begin(), simulated.facts.end());
    std::stable_sort(facts.begin(), facts.end(),
                     [](const TimedFact& a, const TimedFact& b) { return a.time < b.time; });
    return facts;
  }
};

TEST_F(SimulatorAgreement, OnHonestNodes) {
  const Simulated simulated = compare({});
  EXPECT_TRUE(simulated.has(ReplicaState::valid));
  EXPECT_FALSE(simulated.has(ReplicaState::invalid));
}

// The simulator numbers control jobs after its whole workload, and nexad as they come. The IDs
// agree only if all jobs are submitted before the first fault, so the long runs below use
// `strikes`.
TEST_F(SimulatorAgreement, OnALiarThatFailsItsControlJob) {
  Scene scene;
  scene.jobs = 2;
  const NodeId node = compare(scene).first_of(1).node;
  scene.behaviours = {{node, core::Saboteur{.rate_ppm = 1'000'000}}};
  const Simulated simulated = compare(scene);
  EXPECT_EQ(simulated.first_of(3).node, node);
  EXPECT_EQ(simulated.jobs.at(JobId{3}).decided->why, validator::FailedBecause::wrong_answer);
}

TEST_F(SimulatorAgreement, OnANodeThatMisbehaves) {
  struct Case {
    const char* name;
    core::Behaviour behaviour;
    ReplicaState leads_to;
  };
  constexpr std::uint32_t always = 1'000'000;
  const Case cases[] = {
      {"lies", core::Saboteur{.rate_ppm = always}, ReplicaState::invalid},
      {"flips bits",
       core::SilentCorruption{
           .min_rate_ppm = always, .max_rate_ppm = always, .repeatable_ppm = always},
       ReplicaState::invalid},
      {"crashes", core::Flaky{.mtbf = core::seconds(1)}, ReplicaState::error},
      {"is too slow", core::Straggler{.rate_ppm = always}, ReplicaState::error},
      {"never answers", core::Hoarder{}, ReplicaState::no_reply},
      {"gives jobs back", core::CherryPicker{.longest = {}}, ReplicaState::not_needed},
      {"replays", core::Replayer{.rate_ppm = always, .resends = 0}, ReplicaState::invalid},
  };
  const NodeId node = compare(under_strikes()).first_of(1).node;
  for (const Case& one : cases) {
    SCOPED_TRACE(one.name);
    Scene scene = under_strikes();
    scene.behaviours = {{node, one.behaviour}};
    EXPECT_TRUE(compare(scene).has(one.leads_to));
  }
}

TEST_F(SimulatorAgreement, OnNodesThatCollude) {
  const Simulated honest = compare(under_strikes());
  const core::Colluder colluder{.group = 1, .jobs_ppm = 1'000'000};
  Scene scene = under_strikes();
  for (const ReplicaRecord& replica : honest.jobs.at(JobId{1}).replicas) {
    scene.behaviours[replica.node] = colluder;
  }
  scene.behaviours[honest.first_of(2).node] = colluder;
  const Simulated simulated = compare(scene);
  EXPECT_NE(simulated.jobs.at(JobId{1}).decided->digest, honest.jobs.at(JobId{1}).decided->digest);
  EXPECT_TRUE(simulated.has(ReplicaState::invalid));
}

TEST_F(SimulatorAgreement, OnANodeThatIsLostWithItsReplica) {
  const ReplicaRecord lost = compare({}).first_of(1);
  Scene scene;
  scene.outage = {lost.node.value, lost.started + core::seconds(1),
                  lost.started + core::seconds(2)};
  const Simulated simulated = compare(scene);
  EXPECT_EQ(simulated.first_of(1).verdict.state, ReplicaState::not_needed);
  EXPECT_EQ(simulated.jobs.at(JobId{1}).replicas.size(), 3U);
}

TEST_F(SimulatorAgreement, OnAResultThatThisMachineCouldNotLookAt) {
  Scene scene;
  scene.behaviours = {{compare({}).first_of(1).node, core::CherryPicker{.longest = {}}}};
  scene.unseen = true;
  EXPECT_TRUE(compare(scene).has(ReplicaState::not_needed));
}

// Their results differ in bytes, so that what counts is how they compare.
TEST_F(SimulatorAgreement, OnResultsThatAgreeWithinATolerance) {
  job_.outputs.front().comparator = "absrel:rtol=1e-6";
  Scene scene;
  for (std::uint32_t node = 0; node < 16; ++node) {
    scene.behaviours[NodeId{node}] = core::Noisy{};
  }
  const Simulated simulated = compare(scene);
  EXPECT_TRUE(simulated.has(ReplicaState::valid));
  EXPECT_FALSE(simulated.has(ReplicaState::invalid));
}

TEST_F(SimulatorAgreement, HoldsWithFiveTiersOfASiteAndNodesThatAreSlowerThanDeclared) {
  Scene scene;
  scene.has_own_tiers = true;
  scene.behaviours[NodeId{1}] = core::Straggler{1'000'000, 1500};
  // The simulator has no time for handing over, so the job's limit is near that of its replicas.
  job_.time_limit = core::seconds(1800);
  EXPECT_GE(compare(scene).jobs.size(), jobs_of_a_run);
}

}  // namespace
}  // namespace nexa::daemon::simulator_agreement_test
