#include "experiment/replay/daemon_replay.hpp"

#include "daemon/log/fact_replay.hpp"

namespace nexa::experiment {

bool is_daemon_log(const std::string& path) {
  return daemon::is_fact_log(path);
}

core::Result<DaemonReplay> replay_daemon_log(const std::string& path) {
  const auto replayed = daemon::replay_facts(path);
  if (!replayed) return replayed.error();
  const daemon::Cluster& cluster = *replayed->cluster;
  DaemonReplay replay{.cluster = cluster.setup().name,
                      .events = replayed->facts,
                      .jobs = 0,
                      .decisions = cluster.decisions(),
                      .ledger_entries = cluster.entries(),
                      .divergence = {}};
  cluster.for_each_job([&replay](const daemon::JobRecord&) { ++replay.jobs; });
  if (const auto& found = replayed->divergence) replay.divergence = {found->line, found->what};
  return replay;
}

}  // namespace nexa::experiment
