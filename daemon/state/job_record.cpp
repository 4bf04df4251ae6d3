#include "daemon/state/job_record.hpp"
#include "protocol/control_job.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace nexa::daemon {
namespace {

/// How much longer than the others a replica may take, however short its job is: it may have had an
/// image to fetch, and Slurm starts replicas when it comes to it.
constexpr core::Duration least_lead = core::seconds(30);
/// Nodes of one tier are seldom slower than others by so much.
constexpr int slowness = 3;

bool has_answered(const ReplicaRecord& replica) {
  return replica.phase == ReplicaPhase::committed || replica.digest;
}

}  // namespace

std::optional<core::Time> JobRecord::deadline() const {
  if (description.deadline_after) return submitted + *description.deadline_after + deadline_shift;
  if (description.deadline) return *description.deadline + deadline_shift;
  return std::nullopt;
}

JobPhase JobRecord::phase() const {
  if (decided) {
    switch (decided->outcome) {
      case validator::Outcome::accepted:
        return JobPhase::accepted;
      case validator::Outcome::cancelled:
        return JobPhase::cancelled;
      case validator::Outcome::failed:
        return JobPhase::failed;
    }
  }
  if (held) return JobPhase::held;
  return replicas.empty() ? JobPhase::waiting : JobPhase::running;
}

bool JobRecord::has_open_replica() const {
  return !queued.empty() || std::any_of(replicas.begin(), replicas.end(), [](const auto& replica) {
    return replica.phase != ReplicaPhase::ended;
  });
}

const ReplicaRecord* JobRecord::find(core::ReplicaId replica) const {
  const auto found = std::find_if(replicas.begin(), replicas.end(),
                                  [&](const ReplicaRecord& one) { return one.replica == replica; });
  return found == replicas.end() ? nullptr : &*found;
}

const QueuedReplica* JobRecord::find_queued(core::ReplicaId replica) const {
  const auto found = std::find_if(queued.begin(), queued.end(),
                                  [&](const QueuedReplica& one) { return one.replica == replica; });
  return found == queued.end() ? nullptr : &*found;
}

ReplicaRecord* JobRecord::find(core::ReplicaId replica) {
  return const_cast<ReplicaRecord*>(std::as_const(*this).find(replica));
}

QueuedReplica* JobRecord::find_queued(core::ReplicaId replica) {
  return const_cast<QueuedReplica*>(std::as_const(*this).find_queued(replica));
}

core::ReplicaId JobRecord::canonical() const {
  if (!decided || decided->outcome != validator::Outcome::accepted) return {};
  return revisions.empty() ? decided->canonical : revisions.back().canonical;
}

/// Of a replica, measured by those that have a result.
core::Duration JobRecord::time_to_answer() const {
  core::Duration slowest{};
  for (const ReplicaRecord& replica : replicas) {
    if (has_answered(replica)) slowest = std::max(slowest, *replica.left - replica.started);
  }
  return std::max(slowness * slowest, slowest + least_lead);
}

std::optional<core::Time> JobRecord::results_open_at() const {
  const validator::Redundancy& rules = plan.rules;
  std::size_t answers = 0;
  std::size_t missing = queued.size();
  core::Time last_start{};
  for (const ReplicaRecord& replica : replicas) {
    if (has_answered(replica)) ++answers;
    if (replica.phase != ReplicaPhase::on_node) continue;
    ++missing;
    last_start = std::max(last_start, replica.started);
  }
  const bool is_majority = answers > missing && 2 * answers > rules.target_nresults;
  // A result that is close to others may move theirs, and credibility counts all that are out.
  const bool may_decide = is_majority && answers >= std::max(2U, rules.min_quorum) &&
                          plan.comparator == validator::ComparatorKind::exact &&
                          rules.policy != validator::RedundancyPolicy::credibility;
  if (!may_decide) return std::nullopt;
  return last_start + time_to_answer();
}

bool JobRecord::was_outrun(const ReplicaRecord& replica) const {
  return replica.stopped && phase() == JobPhase::accepted &&
         decided->time - replica.started >= time_to_answer();
}

std::string_view to_text(JobPhase phase) {
  constexpr std::array<std::string_view, 6> words{"held",     "waiting", "running",
                                                  "accepted", "failed",  "cancelled"};
  return words.at(static_cast<std::size_t>(phase));
}

bool takes_whole_node(const JobRecord& job) {
  const std::string& name = job.description.name;
  return job.control && (name == protocol::screening_name || name == protocol::retest_name) &&
         protocol::sweep_of(job.description.command);
}

std::optional<core::Time> replaced_at(const JobRecord& job) {
  std::optional<core::Time> time;
  for (const JobRevised& revised : job.revisions) {
    if (revised.canonical_changed) time = revised.time;
  }
  return time;
}

}  // namespace nexa::daemon
