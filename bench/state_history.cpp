// Writes the state directory that nexad has after so many finished jobs, for bench/dashboard.py.
// The events pass through nexad's own store; only the replicas and the clock are simulated.
//
// usage: state_history CLUSTER.yaml STATE JOBS SECONDS_BETWEEN_JOBS

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "base/crypto/sha256.hpp"
#include "daemon/store/state_store.hpp"
#include "protocol/key_names.hpp"

namespace {

using namespace nexa;

template <class T>
T must(core::Result<T> result) {  // NOLINT(performance-unnecessary-value-param): moved unless void
  if (!result) {
    std::fprintf(stderr, "state_history: %s\n", result.error().message.c_str());
    std::exit(1);
  }
  if constexpr (!std::is_void_v<T>) return std::move(*result);
}

/// Submits a job, and lets every replica that is started give the same result.
void run_job(daemon::StateStore& store, core::Time now) {
  const daemon::Cluster& cluster = *store.cluster();
  daemon::JobAsked asked{.job = cluster.next_job(), .user = "alice", .description = {}};
  asked.description.name = "sample";
  asked.description.command = {"sh", "-c", "seq 1000 > digits.txt"};
  asked.description.outputs = {{.path = "digits.txt"}};
  asked.description.time_limit = core::seconds(60);
  const core::Digest digest = base::sha256(std::to_string(asked.job.value));

  std::vector<daemon::ClusterFact> events{asked};
  for (std::size_t next = 0; next < events.size(); ++next) {
    must(store.apply(events[next], now));
    for (const daemon::ClusterEffect& effect : cluster.effects()) {
      const auto* const start = std::get_if<daemon::StartExecutor>(&effect);
      if (start == nullptr) continue;
      events.emplace_back(daemon::ReplicaCommitted{start->job, start->replica, digest, {}});
      daemon::ResultRevealed revealed;
      revealed.job = start->job;
      revealed.replica = start->replica;
      revealed.digest = digest;
      events.emplace_back(std::move(revealed));
    }
  }
  NEXA_ASSERT(cluster.find(asked.job)->phase() == daemon::JobPhase::accepted,
              "the job has a result");
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 5) {
    std::fputs("usage: state_history CLUSTER.yaml STATE JOBS SECONDS_BETWEEN_JOBS\n", stderr);
    return 2;
  }
  const long jobs = std::stol(argv[3]);
  const core::Duration interval = core::seconds(std::stol(argv[4]));
  const auto epoch = std::chrono::system_clock::now().time_since_epoch();
  core::Time now{std::chrono::duration_cast<core::Duration>(epoch) - jobs * interval};

  base::Diagnostics diagnostics;
  const formats::ClusterText setup = must(formats::read_cluster_text(argv[1], diagnostics));
  const daemon::StateFolder state = must(daemon::StateFolder::open(argv[2]));
  const auto store = must(daemon::StateStore::open(base::posix_storage(), state, {}));
  must(store->found({.setup = setup, .secret = base::sha256("a benchmark")}, now));
  const daemon::Cluster& cluster = *store->cluster();
  const std::string& name = cluster.setup().name;
  must(state.key("coordinator.key", protocol::coordinator_name(name)));
  must(state.key("ledger.key", name));
  for (const daemon::NodeRecord& node : cluster.nodes()) {
    must(state.key("nodes/" + node.node.name + ".key", protocol::node_name(name, node.node.name)));
  }
  must(store->apply(daemon::CreditGranted{"alice", core::Credits::whole(1'000'000'000), "root"},
                    now));

  // nexad's hourly snapshots would take most of the time.
  constexpr long jobs_per_snapshot = 10'000;
  for (long job = 1; job <= jobs; ++job, now += interval) {
    run_job(*store, now);
    if (job == jobs || job % jobs_per_snapshot == 0) must(store->snapshot(now));
  }
  std::printf("%zu %zu\n", cluster.jobs().size() + cluster.paged_jobs().size(),
              cluster.vesting_jobs());
  return 0;
}
