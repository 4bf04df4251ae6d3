#include "daemon/backend/backends.hpp"

#include <utility>
#include <vector>

#include <csignal>
#include "core/assert.hpp"
#include "worker/replica_folder.hpp"

namespace nexa::daemon {

core::Result<std::unique_ptr<Backends>> Backends::open(base::Poller& poller, EventSink& events,
                                                       const Keys& keys, const TaskBuilder& tasks,
                                                       worker::ForkServer& fork_server,
                                                       ServeUser serve_user) {
  std::unique_ptr<Backends> backends(new Backends(events));
  if (!events.cluster().setup().slurm) {
    backends->local_ = std::make_unique<LocalBackend>(poller, events, tasks, fork_server);
    return backends;
  }
  auto slurm = SlurmReplicas::open(poller, events, keys, tasks, backends->live_logs(),
                                   std::move(serve_user));
  if (!slurm) return slurm.error();
  backends->slurm_ = std::move(*slurm);
  return backends;
}

Backend& Backends::site() const {
  if (slurm_) return *slurm_;
  return *local_;
}

Backend& Backends::backend_of(const ReplicaRecord& replica) const {
  return cluster_.nodes()[replica.node.value].agent ? *agents_ : site();
}

void Backends::resume() {
  // Collected first, since what is told about one may change the records of others.
  std::vector<core::ReplicaAttempt> on_node;
  std::vector<core::ReplicaAttempt> queued;
  for (const auto& [id, job] : cluster_.jobs()) {
    for (const QueuedReplica& replica : job.queued) {
      queued.push_back({id, replica.replica, replica.attempt});
    }
    for (const ReplicaRecord& replica : job.replicas) {
      if (replica.phase == ReplicaPhase::on_node) {
        on_node.push_back({id, replica.replica, replica.attempt});
      } else if (replica.lost && replica.lost->how == "outage") {
        const auto executor = worker::holder_of(events_.folder_of(job, replica));
        if (executor) executor->signal(SIGTERM);
      }
    }
  }
  for (const core::ReplicaAttempt& key : on_node) {
    backend_of(*cluster_.find(key.job)->find(key.replica)).resume(key);
  }
  for (const core::ReplicaAttempt& key : queued) agents_->place(key);
  agents_->remove_stale_uploads();
}

void Backends::run(std::span<const ClusterEffect> effects) {
  for (const core::ReplicaAttempt& key : agents_->take_placed()) site().cancel(key);
  for (const ClusterEffect& effect : effects) {
    std::visit([this](const auto& alternative) { perform(alternative); }, effect);
  }
}

void Backends::perform(const StartExecutor& effect) {
  const JobRecord* job = cluster_.find(effect.job);
  const ReplicaRecord* replica = job == nullptr ? nullptr : job->find(effect.replica);
  NEXA_ASSERT(replica != nullptr, "the cluster knows what it starts");
  backend_of(*replica).submit({job->id, replica->replica, replica->attempt});
}

void Backends::perform(const QueueReplica& effect) {
  const JobRecord& job = *cluster_.find(effect.job);
  const QueuedReplica* replica = job.find_queued(effect.replica);
  if (replica == nullptr) return;
  const core::ReplicaAttempt key{job.id, replica->replica, replica->attempt};
  if (!agents_->place(key)) site().submit(key);
}

void Backends::perform(const UnqueueReplica& effect) {
  site().cancel({effect.job, effect.replica, effect.attempt});
}

void Backends::perform(const StopExecutor& effect) {
  const JobRecord& job = *cluster_.find(effect.job);
  const ReplicaRecord& replica = *job.find(effect.replica);
  backend_of(replica).cancel({job.id, replica.replica, replica.attempt});
}

void Backends::perform(const JobWasDecided& effect) {
  if (slurm_) slurm_->job_decided(*cluster_.find(effect.job));
}

void Backends::advance(core::Time now) {
  site().advance(now);
  agents_->advance(now);
}

std::optional<core::Time> Backends::next_event() const {
  return earlier(site().next_event(), agents_->next_event());
}

}  // namespace nexa::daemon
