// Drives nexad's real state and store through many jobs in virtual time, for bench/years.py. A mesh
// of 1,000 agents gets 100,000 jobs a day, and a tenth of the agents are replaced each day. Only
// the replicas and the clock are simulated.
//
// usage: years CLUSTER.yaml STATE JOBS BACKLOG
//
// BACKLOG further jobs wait in the queue all the time. It prints a line for each virtual hour: the
// jobs so far, those in memory, those paged out, and the longest turn of the event loop in seconds.

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/crypto/note_key.hpp"
#include "base/crypto/sha256.hpp"
#include "core/rng.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/events/keys.hpp"
#include "protocol/control_job.hpp"
#include "protocol/key_names.hpp"

namespace {

using namespace nexa;

constexpr std::size_t agents = 1000;
constexpr std::size_t agents_replaced_hourly = 4;
constexpr core::Duration between_jobs{864'000};
constexpr core::Duration turn = core::seconds(5);
constexpr core::Duration hour = core::seconds(3600);

template <class T>
T must(core::Result<T> result) {  // NOLINT(performance-unnecessary-value-param): moved unless void
  if (!result) {
    std::fprintf(stderr, "years: %s\n", result.error().message.c_str());
    std::_Exit(1);
  }
  if constexpr (!std::is_void_v<T>) return std::move(*result);
}

struct VirtualClock final : daemon::HostClock {
  [[nodiscard]] core::Duration uptime() const override { return now.time_since_epoch(); }
  [[nodiscard]] std::string boot() const override { return "virtual"; }
  [[nodiscard]] Wall wall() const override { return {now, true}; }

  core::Time now;
};

/// The users and agents of the cluster.
class Mesh {
 public:
  explicit Mesh(daemon::EventSink& events) : events_(events), cluster_(events.cluster()) {
    events.after_commit(
        [this](std::span<const daemon::ClusterEffect> effects, const auto& /*jobs*/) {
          for (const daemon::ClusterEffect& effect : effects) {
            if (const auto* const start = std::get_if<daemon::StartExecutor>(&effect))
              begin(*start);
          }
        });
  }

  void join() {
    daemon::AgentJoined fact;
    fact.node.name = fact.node.owner = "agent-" + std::to_string(++joined_);
    fact.node.tier = cluster_.base_tier();
    fact.offer.cores = 2;
    fact.offer.memory_kib = std::uint64_t{8} << 20U;
    fact.offer.stake = cluster_.least_stake(fact.offer);
    fact.key = base::NoteSigner(protocol::node_name(cluster_.setup().name, fact.node.name),
                                base::NoteAlgorithm::ed25519, base::SigningKey::generate())
                   .key()
                   .to_text();
    must(events_.tell(fact));
    must(events_.tell(daemon::AgentSeen{.node = fact.node.name, .online = true}));
    present_.push_back(fact.node.name);
  }

  void replace_an_agent() {
    std::swap(present_[draw(present_.size())], present_.back());
    must(events_.tell(daemon::AgentRevoked{.node = present_.back(), .by = "root", .leaves = true}));
    present_.pop_back();
    join();
  }

  void submit() {
    daemon::JobAsked asked{
        .job = cluster_.next_job(), .user = "user-" + std::to_string(draw(50)), .description = {}};
    asked.description.name = "sample";
    asked.description.command = {"sh", "-c", "seq 1000 | sha256sum > digest.txt"};
    asked.description.outputs = {{.path = "digest.txt"}};
    asked.description.time_limit = hour;
    asked.description.offsite = true;
    must(events_.tell(asked));
  }

  void finish_replicas() {
    for (; !running_.empty() && running_.begin()->first <= events_.now();
         running_.erase(running_.begin()))
      finish(running_.begin()->second);
    while (!cluster_.controls().wanted.empty()) {
      must(events_.tell(daemon::ControlAsked{
          .job = cluster_.next_job(),
          .node = cluster_.nodes()[cluster_.controls().wanted.front().value].node.name,
          .user = "root",
          .description = protocol::builtin_control({}),
          .answer = base::sha256("control")}));
    }
  }

 private:
  std::size_t draw(std::size_t limit) {
    return core::random_bits({.seed = 1, .entity = draws_++}) % limit;
  }

  /// From 5 to 15 minutes, the same for all replicas of a job.
  void begin(const daemon::StartExecutor& start) {
    const auto seconds = 300 + core::random_bits({.seed = 2, .entity = start.job.value}) % 600;
    running_.emplace(events_.now() + core::seconds(static_cast<std::int64_t>(seconds)), start);
  }

  void finish(const daemon::StartExecutor& key) {
    const daemon::JobRecord& job = *cluster_.find(key.job);
    const daemon::ReplicaRecord& replica = *job.find(key.replica);
    if (replica.phase != daemon::ReplicaPhase::on_node) return;
    if (replica.stopped || cluster_.nodes()[replica.node.value].removed) {
      daemon::ReplicaLost lost;
      lost.job = key.job;
      lost.replica = key.replica;
      lost.ending = coordinator::ReplicaEnding::node_lost;
      lost.how = "agent_lost";
      return must(events_.tell(lost));
    }
    daemon::ResultRevealed revealed;
    revealed.job = key.job;
    revealed.replica = key.replica;
    revealed.digest = base::sha256(job.control ? "control" : std::to_string(key.job.value));
    const core::Duration wall = events_.now() - replica.started;
    if (cluster_.nodes()[replica.node.value].agent) {
      const auto ticks = static_cast<std::uint64_t>(wall / core::seconds(1));
      must(events_.tell(daemon::ReplicaTicked{key.job, key.replica, ticks, revealed.digest}));
    }
    must(events_.tell(
        daemon::ReplicaCommitted{key.job, key.replica, revealed.digest, {wall, wall}}));
    must(events_.tell(revealed));
  }

  daemon::EventSink& events_;
  const daemon::Cluster& cluster_;
  std::multimap<core::Time, daemon::StartExecutor> running_;
  std::vector<std::string> present_;
  std::size_t joined_ = 0;
  std::uint64_t draws_ = 0;
};

void run(daemon::EventSink& events, VirtualClock& clock, long jobs, long backlog) {
  const daemon::Cluster& cluster = events.cluster();
  Mesh mesh(events);
  for (std::size_t agent = 0; agent < agents; ++agent) mesh.join();
  for (long job = 0; job < backlog; ++job) mesh.submit();
  const core::Time begun = clock.now;
  std::chrono::duration<double> longest{};
  for (long submitted = 0; submitted < jobs;) {
    clock.now += turn;
    const core::Duration elapsed = clock.now - begun;
    const auto before = std::chrono::steady_clock::now();
    events.advance();
    mesh.finish_replicas();
    if (elapsed % (hour / agents_replaced_hourly) == core::Duration{}) mesh.replace_an_agent();
    const auto is_short = [&] {
      return std::cmp_less(cluster.coordinator().queue_length(), backlog);
    };
    for (; backlog > 0 ? is_short() : submitted < elapsed / between_jobs; ++submitted)
      mesh.submit();
    must(events.commit());
    must(events.commit_ledger_if_due());
    must(events.snapshot_if_due());
    longest = std::max<decltype(longest)>(longest, std::chrono::steady_clock::now() - before);
    // In real time, the background has minutes until the next write.
    events.finish_writing();
    if (elapsed % hour != core::Duration{}) continue;
    std::printf("%ld %zu %zu %.6f\n", submitted, cluster.jobs().size(), cluster.paged_jobs().size(),
                std::exchange(longest, {}).count());
  }
  events.snapshot_before_stop();
}

}  // namespace

int main(int argc, char** argv) {
  const std::span<char*> arguments(argv, static_cast<std::size_t>(argc));
  if (argc != 5) {
    std::fputs("usage: years CLUSTER.yaml STATE JOBS BACKLOG\n", stderr);
    return 2;
  }
  const long jobs = std::strtol(arguments[3], nullptr, 10);
  VirtualClock clock;
  clock.now = daemon::this_host_clock().wall().date - jobs * between_jobs;

  base::Diagnostics diagnostics;
  const formats::ClusterText setup = must(formats::read_cluster_text(arguments[1], diagnostics));
  const daemon::StateFolder state = must(daemon::StateFolder::open(arguments[2]));
  daemon::EventSink events(state, must(daemon::StateStore::open(base::posix_storage(), state, {})),
                           {.clock = &clock, .secret = base::sha256("a benchmark")});
  must(events.begin_recovery(setup, "bench"));
  must(events.end_recovery());
  daemon::Keys keys = must(daemon::Keys::open(state, events.cluster().setup().name));
  must(keys.load_node_keys(state, events.cluster()));
  run(events, clock, jobs, std::strtol(arguments[4], nullptr, 10));
  return 0;
}
