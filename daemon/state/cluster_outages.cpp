// What nexad's own troubles change: restarts, restores, stalls, full disks and wrong clocks.

#include <utility>
#include <vector>

#include <algorithm>
#include "base/crypto/sha256.hpp"
#include "daemon/state/cluster.hpp"

namespace nexa::daemon {
namespace {

/// What a node needs after an outage to reach nexad again.
constexpr core::Duration time_to_reconnect = core::seconds(60);

/// When the job's `delay_bound` is about to pass, and a result can no longer arrive in time.
core::Time late_from(const JobRecord& job, const ReplicaRecord& replica) {
  const core::Duration bound = job.plan.rules.delay_bound;
  if (bound <= core::Duration{} || replica.stopped) return core::never;
  return replica.started + bound - std::min(time_to_reconnect, bound / 10);
}

}  // namespace

core::Result<void> Cluster::on(const Restarted& fact, core::Time now) {
  if (fact.epoch == 0) return {};
  epoch_ = fact.epoch;
  if (fact.upgrades && outages_.upgraded == core::Time{}) outages_.upgraded = now;
  const bool is_restored = fact.skipped_jobs > 0;
  if (is_restored) {
    job_ids_.skip(fact.skipped_jobs);
    checks_.skip_ids(fact.skipped_jobs);
    tokens_.end_sessions(now);
  }
  return excuse_replicas(is_restored, now);
}

core::Digest Cluster::identity() const {
  return base::sha256("identity of the cluster " + core::to_hex(secret_));
}

core::Result<void> Cluster::on(const Stalled& /*fact*/, core::Time now) {
  outages_.last_end = now;
  return excuse_replicas(false, now);
}

core::Result<void> Cluster::on(const StorageChanged& fact, core::Time now) {
  const bool was_paused = outages_.is_paused();
  outages_.shortage = fact.shortage;
  if (was_paused == outages_.is_paused()) return {};
  (was_paused ? outages_.last_end : outages_.shortage_since) = now;
  for (auto& [id, job] : jobs_) {
    if (was_paused) move_deadline(job, now - std::max(outages_.shortage_since, job.submitted));
  }
  for (const NodeRecord& node : nodes_) {
    if (!node.removed) tell_availability(node, now);
  }
  return excuse_replicas(false, now);
}

core::Result<void> Cluster::on(const ClockSet& fact, core::Time /*now*/) {
  const core::Duration before = calendar_.confirmed_offset();
  calendar_.apply(fact);
  if (calendar_.is_doubted()) return {};
  for (auto& [id, job] : jobs_) {
    if (!job.description.deadline_after) move_deadline(job, before - fact.offset);
  }
  tokens_.add_missed_time(fact.since, fact.missed);
  if (fact.billing_from != core::Time{}) billing_.since = billing_.until = fact.billing_from;
  return {};
}

void Cluster::move_deadline(JobRecord& job, core::Duration shift) {
  const auto deadline = job.deadline();
  if (!deadline || job.decided || deadlines_.erase({*deadline, job.id}) == 0) return;
  job.deadline_shift += shift;
  deadlines_.emplace(*job.deadline(), job.id);
}

core::Result<void> Cluster::excuse_replicas(bool is_restored, core::Time now) {
  outages_.next_late = core::never;
  // After a restore a replica may have ended long ago. Its node must not count as late for that.
  std::vector<ReplicaLost> given_up;
  for (auto& [id, job] : jobs_) {
    for (ReplicaRecord& replica : job.replicas) {
      if (replica.phase != ReplicaPhase::on_node) continue;
      replica.spans_outage = features().discounts_outages();
      coordinator_->forget_run_times(id);
      if (const core::Time late = late_from(job, replica); !is_restored && now < late) {
        if (outages_.is_paused()) outages_.next_late = std::min(outages_.next_late, late);
        continue;
      }
      replica.stopped = true;
      given_up.push_back({.job = id,
                          .replica = replica.replica,
                          .ending = coordinator::ReplicaEnding::node_lost,
                          .how = is_restored ? "restored" : "outage",
                          .message = is_restored ? "nexad was restored from a backup"
                                                 : "nexad could take no result at its deadline",
                          .exit_status = 0,
                          .usage = {},
                          .may_repeat = true});
    }
  }
  for (const ReplicaLost& lost : given_up) {
    if (auto done = on(lost, now); !done) return done;
  }
  return {};
}

}  // namespace nexa::daemon
