// One core, two hosts. Nodes of the simulator answer, lie, crash and fall silent; a daemon's
// cluster is told the same of its own nodes, at the same times. Both have to decide alike: where
// replicas run, what becomes of them, which result is canonical, and what nodes are held
// responsible for.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <sstream>

#include "protocol/control_job.hpp"
#include "simulator/validated_simulation.hpp"
#include "simulator/validation_observer.hpp"
#include "tests/daemon/cluster_samples.hpp"

namespace nexa::daemon::simulator_agreement_test {
namespace {

using core::JobId;
using core::NodeId;
using validator::FailureKind;
using validator::ReplicaState;

constexpr std::uint32_t jobs_of_a_run = 100;

/// More nodes than are ever needed at once: a daemon's node is free a moment before its result
/// counts and a simulated one in the same moment, which could be seen if replicas waited for nodes.
/// Each has a speed of its own, and each job a length, so that no two replicas end at one instant.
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

/// What happens to nodes that are not all honest.
struct Scene {
  std::map<NodeId, core::Behaviour> behaviours;
  std::optional<core::Outage> outage;  ///< of one node, by its number
  bool unseen = false;  ///< what is given back was computed, but could not be looked at here
  std::uint32_t jobs = jobs_of_a_run;
  validator::RuleSet rules = validator::RuleSet::attribution;
};

struct TimedFact {
  core::Time time{};
  ClusterFact fact;
};

/// Writes down what a simulation's nodes do as the facts that a daemon would be told, and what is
/// decided as the records that it would keep.
class Witness final : public simulator::ValidationObserver {
 public:
  Witness(const Cluster& cluster, const Scene& scene)
      : cluster_(cluster), last_job_(scene.jobs), unseen_(scene.unseen) {}

  void on_identity(NodeId, NodeId, core::OwnerId, const validator::Validator&,
                   core::Time) override {}
  void on_answer(JobId, core::ReplicaId, NodeId, bool, core::Time) override {}
  void on_fact(const validator::Fact& fact, const validator::Validator&, core::Time now) override {
    if (const auto* result = std::get_if<validator::ResultReported>(&fact)) note(*result, now);
    if (const auto* failure = std::get_if<validator::ReplicaFailed>(&fact)) note(*failure, now);
  }
  void on_commands(std::span<const coordinator::CoordinatorCommand> commands,
                   const validator::Validator&, core::Time now) override {
    for (const coordinator::CoordinatorCommand& command : commands) {
      if (const auto* control = std::get_if<validator::ControlWanted>(&command)) {
        note(*control, now);
      }
      if (const auto* start = std::get_if<scheduler::StartReplica>(&command)) note(*start, now);
      if (const auto* verdict = std::get_if<validator::Verdict>(&command)) note(*verdict, now);
      if (const auto* revised = std::get_if<validator::VerdictRevised>(&command)) {
        note(*revised, now);
      }
    }
  }

  std::vector<TimedFact> facts;
  std::map<JobId, JobRecord> jobs;

 private:
  void commit(JobId job, core::ReplicaId replica, core::Time now) {
    facts.push_back(
        {now, ReplicaCommitted{.job = job, .replica = replica, .commitment = {}, .usage = {}}});
  }
  void note(const validator::ControlWanted& wanted, core::Time now) {
    facts.push_back({now, ControlAsked{.job = JobId{++last_job_},
                                       .node = cluster_.nodes()[wanted.node.value].node.name,
                                       .user = "root",
                                       .description = protocol::builtin_control({}),
                                       .answer = {}}});
  }
  void note(const validator::ResultReported& result, core::Time now) {
    for (TimedFact& earlier : facts) {
      auto* const control = std::get_if<ControlAsked>(&earlier.fact);
      if (control != nullptr && control->job == result.job && result.is_known_answer) {
        control->answer = result.digest;
      }
    }
    commit(result.job, result.replica, now);
    ResultRevealed fact;
    fact.job = result.job;
    fact.replica = result.replica;
    fact.digest = result.digest;
    for (const validator::Comparison& one : result.comparisons) {
      fact.comparisons.push_back({.other = one.other,
                                  .equal = one.equal,
                                  .distance = one.distance,
                                  .lean_permille = one.lean_permille,
                                  .reason = {}});
    }
    facts.push_back({now, fact});
  }
  void note(const validator::ReplicaFailed& failure, core::Time now) {
    const bool cannot_be_seen = unseen_ && failure.how == FailureKind::aborted;
    if (failure.how == FailureKind::bad_proof || cannot_be_seen) {
      commit(failure.job, failure.replica, now);
      ResultRevealed fact;
      fact.job = failure.job;
      fact.replica = failure.replica;
      fact.proven = false;
      fact.blameless = cannot_be_seen;
      facts.push_back({now, fact});
      return;
    }
    static const std::map<FailureKind, coordinator::ReplicaEnding> endings{
        {FailureKind::error, coordinator::ReplicaEnding::error},
        {FailureKind::no_reply, coordinator::ReplicaEnding::no_reply},
        {FailureKind::aborted, coordinator::ReplicaEnding::aborted},
        {FailureKind::node_lost, coordinator::ReplicaEnding::node_lost}};
    ReplicaLost fact;
    fact.job = failure.job;
    fact.replica = failure.replica;
    fact.ending = endings.at(failure.how);
    facts.push_back({now, fact});
  }

  void note(const scheduler::StartReplica& start, core::Time now) {
    ReplicaRecord& replica = jobs[start.job].replicas.emplace_back();
    replica.replica = start.replica;
    replica.node = NodeId{start.nodes.front().nodes.first};
    replica.started = now;
    replica.verdict.replica = start.replica;
  }
  void note(const validator::Verdict& verdict, core::Time now) {
    JobRecord& job = jobs[verdict.job];
    note_states(job, verdict.replicas);
    job.decided.emplace();
    job.decided->time = now;
    job.decided->outcome = verdict.outcome;
    job.decided->why = verdict.why;
    job.decided->rule = verdict.rule;
    job.decided->canonical = verdict.canonical;
    job.decided->digest = verdict.digest;
    job.decided->confirmed = verdict.confirmed;
  }
  void note(const validator::VerdictRevised& revised, core::Time now) {
    JobRecord& job = jobs[revised.job];
    note_states(job, revised.replicas);
    job.revisions.push_back({.time = now,
                             .why = revised.why,
                             .canonical_changed = revised.canonical_changed,
                             .canonical = revised.canonical,
                             .digest = revised.digest});
  }
  static void note_states(JobRecord& job, std::span<const validator::ReplicaVerdict> verdicts) {
    for (const validator::ReplicaVerdict& verdict : verdicts) {
      if (ReplicaRecord* replica = job.find(verdict.replica)) replica->verdict = verdict;
    }
  }

  const Cluster& cluster_;
  std::uint32_t last_job_;
  bool unseen_;
};

// --- what was decided, as text that shows where two hosts differ

std::string text_of(const JobRecord& job) {
  std::ostringstream text;
  for (const ReplicaRecord& replica : job.replicas) {
    const validator::ReplicaVerdict& verdict = replica.verdict;
    text << "replica " << replica.replica.value << " on node " << replica.node.value << " from "
         << replica.started.time_since_epoch().count() << ": " << to_text(verdict.state) << ", "
         << to_text(verdict.ground) << ' ' << verdict.against.value << ", class "
         << int{verdict.class_number} << ", weight " << verdict.weight << '\n';
  }
  if (job.decided) {
    const JobDecided& decided = *job.decided;
    text << to_text(decided.outcome) << " at " << decided.time.time_since_epoch().count() << " by "
         << to_text(decided.rule) << ", " << to_text(decided.why) << ", canonical "
         << decided.canonical.value << ' ' << to_hex(decided.digest)
         << (decided.confirmed ? ", confirmed\n" : "\n");
  }
  for (const JobRevised& revised : job.revisions) {
    text << "revised at " << revised.time.time_since_epoch().count() << ", canonical "
         << revised.canonical.value << ' ' << to_hex(revised.digest) << '\n';
  }
  return text.str();
}

/// What the validator holds for and against all nodes.
std::string text_of(const validator::Validator& validator, std::size_t nodes) {
  std::ostringstream text;
  for (std::uint32_t node = 0; node < nodes; ++node) {
    const validator::NodeStanding standing = validator.standing(NodeId{node}).value();
    text << "node " << node << ": " << to_text(standing.bucket) << ", valid " << standing.valid
         << ", invalid " << standing.invalid << ", inconclusive " << standing.inconclusive
         << ", errors " << standing.errors.total << ", late " << standing.late.total << ", aborted "
         << standing.aborted << ", reputation " << standing.reputation_ppm << ", strikes";
    for (const validator::Strike& strike : standing.strikes) {
      text << ' ' << strike.job.value << '.' << strike.replica.value << " against "
           << strike.against.value << " at " << strike.time.time_since_epoch().count();
    }
    text << (standing.expelled ? ", expelled\n" : "\n");
  }
  return text.str();
}

// --- the same cluster and the same jobs for both hosts

core::Time submission_of(std::uint32_t job) {
  const std::uint32_t position = job - 1;  // two jobs at a time
  return core::at_seconds(std::int64_t{2000} * (1 + position / 2) +
                          std::int64_t{10} * (position % 2));
}

core::Platform platform_of(const Cluster& cluster, const Scene& scene) {
  core::Platform platform;
  platform.tiers.resize(core::max_tiers);
  platform.owners.resize(cluster.nodes().size() + 1);
  for (const NodeRecord& node : cluster.nodes()) {
    core::NodeGroup group;
    group.name = node.node.name;
    group.spec = node.spec;
    const auto behaviour = scene.behaviours.find(node.id);
    if (behaviour != scene.behaviours.end()) {
      group.behaviours.push_back({.behaviour = behaviour->second, .nodes = 1});
    }
    platform.groups.push_back(std::move(group));
  }
  return platform;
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

simulator::ValidationSetup setup_of(TestCluster& cluster, const JobPlan& plan) {
  const io::ClusterFile& file = cluster->setup();
  simulator::ValidationSetup setup;
  setup.rules = plan.rules;
  setup.config = file.validation.config();
  setup.config.lottery_secret = std::get<Founded>(cluster.log().front().fact).secret;
  setup.trusted_tiers = cluster->tiers().numbers_of(file.trusted_tier);
  setup.comparator = plan.comparator;
  setup.epoch = file.validation.epoch;
  setup.sha256 = io::sha256_of_parts;
  // The simulator reckons by a replica's whole limit, of which a job's own is a third here.
  setup.value_per_core_hour = core::Credits::whole(1);
  return setup;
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
  const core::Platform platform = platform_of(*cluster, scene);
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
  Witness witness(*cluster, scene);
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

/// Wakes the cluster as its host does, up to a time.
void wake_until(TestCluster& cluster, core::Time time) {
  for (auto due = cluster->next_wakeup(); due && *due <= time; due = cluster->next_wakeup()) {
    static_cast<void>(cluster.tell_at(std::max(*due, cluster.time()), Woke{}).has_value());
  }
}

class SimulatorAgreement : public ::testing::Test {
 protected:
  /// Lets both hosts decide, compares, and returns what the simulator's has decided.
  Simulated compare(const Scene& scene) {
    TestCluster cluster(many_nodes(scene.rules), core::Time{});
    const JobPlan plan = cluster->plan(job_, "alice").value();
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
  const NodeId node = compare({}).first_of(1).node;
  for (const Case& one : cases) {
    SCOPED_TRACE(one.name);
    Scene scene;
    scene.behaviours = {{node, one.behaviour}};
    scene.rules = validator::RuleSet::strikes;
    EXPECT_TRUE(compare(scene).has(one.leads_to));
  }
}

TEST_F(SimulatorAgreement, OnNodesThatCollude) {
  const Simulated honest = compare({});
  const core::Colluder colluder{.group = 1, .jobs_ppm = 1'000'000};
  Scene scene;
  for (const ReplicaRecord& replica : honest.jobs.at(JobId{1}).replicas) {
    scene.behaviours[replica.node] = colluder;
  }
  scene.behaviours[honest.first_of(2).node] = colluder;
  scene.rules = validator::RuleSet::strikes;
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

}  // namespace
}  // namespace nexa::daemon::simulator_agreement_test
