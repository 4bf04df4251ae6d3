// What happens to the replicas of a cluster's jobs, and what is decided of them.

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/text/hex.hpp"
#include "core/assert.hpp"
#include "core/bytes/big_endian.hpp"
#include "core/bytes/sha256_port.hpp"
#include "daemon/state/cluster.hpp"
#include "daemon/state/comparisons.hpp"
#include "daemon/state/job_family.hpp"
#include "daemon/state/node_prices.hpp"
#include "daemon/state/owed_repeats.hpp"
#include "daemon/state/paid_time.hpp"
#include "protocol/control_job.hpp"

namespace nexa::daemon {
namespace {

using core::Result;

core::Error no_such_replica(core::JobId job, core::ReplicaId replica) {
  return core::make_error(
      core::ErrorCode::not_found,
      "job " + std::to_string(job.value) + " has no open replica " + std::to_string(replica.value));
}

/// The coordinator keeps only the first nodes of replicas apart.
bool shares_further_node(const JobRecord& job, core::NodeId first,
                         const std::vector<core::NodeId>& others) {
  const std::set<core::NodeId> own(others.begin(), others.end());
  const auto is_taken = [&](core::NodeId node) { return node == first || own.contains(node); };
  return std::any_of(job.replicas.begin(), job.replicas.end(), [&](const ReplicaRecord& replica) {
    if (replica.lost && replica.lost->may_repeat) return false;
    return own.contains(replica.node) ||
           std::any_of(replica.other_nodes.begin(), replica.other_nodes.end(), is_taken);
  });
}

validator::FailureKind failure_of(coordinator::ReplicaEnding ending) {
  switch (ending) {
    case coordinator::ReplicaEnding::no_reply:
      return validator::FailureKind::no_reply;
    case coordinator::ReplicaEnding::aborted:
      return validator::FailureKind::aborted;
    case coordinator::ReplicaEnding::node_lost:
      return validator::FailureKind::node_lost;
    default:
      return validator::FailureKind::error;
  }
}

}  // namespace

/// HMAC-SHA256(secret, "nexapod/nonce/v1" 0x00, u32be job, u32be replica, u32be attempt, u64be
/// epoch unless it is zero), the first 16 bytes: no node can know it before the attempt starts, and
/// a replay of the event log computes it again.
std::string Cluster::nonce_of(core::JobId job, const ReplicaRecord& replica) const {
  constexpr std::string_view prefix("nexapod/nonce/v1\0", 17);
  const auto job_bytes = core::big_endian(job.value);
  const auto replica_bytes = core::big_endian(replica.replica.value);
  const auto attempt_bytes = core::big_endian(replica.attempt);
  const auto epoch_bytes = core::big_endian(epoch_);
  const std::array<core::Bytes, 5> parts{core::bytes_of(prefix), job_bytes, replica_bytes,
                                         attempt_bytes,
                                         epoch_ == 0 ? core::Bytes() : core::Bytes(epoch_bytes)};
  const core::Digest code = core::hmac_sha256(base::sha256_of_parts, secret_.bytes, parts);
  return core::to_hex(core::Bytes(code.bytes).first(16));
}

// --- what is decided

void Cluster::on(const scheduler::StartReplica& start, core::Time now) {
  JobRecord& job = jobs_.at(start.job);
  ReplicaRecord replica;
  replica.replica = start.replica;
  replica.node = core::NodeId{start.nodes.front().nodes.first};
  replica.purpose = coordinator_->purpose_of(start.job, start.replica);
  const auto queued = std::find_if(job.queued.begin(), job.queued.end(),
                                   [&](const auto& one) { return one.replica == start.replica; });
  if (queued != job.queued.end()) {
    replica.attempt = queued->attempt;
    replica.launch = queued->launch;
    replica.other_nodes = queued->other_nodes;
    job.queued.erase(queued);
  }
  replica.nonce = nonce_of(start.job, replica);
  replica.started = now;
  replica.verdict.replica = start.replica;
  if (!replica.other_nodes.empty() && features().pays_all_owners()) {
    std::vector<coordinator::NodePart> parts{
        {replica.node, nodes_[replica.node.value].spec.owner, 1}};
    for (const core::NodeId other : replica.other_nodes) {
      parts.push_back({other, nodes_[other.value].spec.owner, 1});
    }
    if (auto partners = coordinator::partners_of(parts); !partners.empty()) {
      paymaster_->add_partners(start.job, start.replica, std::move(partners), now);
    }
  }
  ++nodes_[replica.node.value].running;
  if (auto& agent = nodes_[replica.node.value].agent) {
    constexpr std::size_t kept_replicas = 50;
    keep_latest(agent->recent_replicas, {job.id, replica.replica}, kept_replicas);
  }
  job.replicas.push_back(std::move(replica));
  if (job.decided) ++purge_count_;
  // In a cluster with a scheduler of its own it runs already.
  if (!setup_.slurm || nodes_[job.replicas.back().node.value].agent)
    effects_.emplace_back(StartExecutor{start.job, start.replica});
}

void Cluster::on(const coordinator::PlaceReplica& place, core::Time now) {
  JobRecord& job = jobs_.at(place.job);
  const auto earlier = std::find_if(job.queued.begin(), job.queued.end(),
                                    [&](const auto& one) { return one.replica == place.replica; });
  const bool is_first = earlier == job.queued.end();
  QueuedReplica& queued = is_first ? job.queued.emplace_back() : *earlier;
  queued.replica = place.replica;
  if (std::exchange(queued.request, place.request) != place.request && !is_first)
    effects_.emplace_back(UnqueueReplica{place.job, place.replica, queued.attempt});
  // Snapshots of release 0.3 lack it, and only these purposes matter here.
  if (is_experiment(place.purpose)) queued.purpose = place.purpose;
  queued.avoid.assign(place.avoid.begin(), place.avoid.end());
  if (is_first) {
    queued.since = now;
  } else {
    ++queued.attempt;
  }
  effects_.emplace_back(QueueReplica{place.job, place.replica});
}

void Cluster::on(const coordinator::WithdrawReplica& withdraw, core::Time /*now*/) {
  std::erase_if(jobs_.at(withdraw.job).queued, [&](const QueuedReplica& queued) {
    if (queued.replica != withdraw.replica) return false;
    effects_.emplace_back(UnqueueReplica{withdraw.job, withdraw.replica, queued.attempt});
    return true;
  });
}

void Cluster::on(const scheduler::CancelReplica& cancel, core::Time /*now*/) {
  ReplicaRecord* replica = jobs_.at(cancel.job).find(cancel.replica);
  if (replica == nullptr || replica->phase != ReplicaPhase::on_node) return;
  replica->stopped = true;
  effects_.emplace_back(StopExecutor{cancel.job, cancel.replica});
}

void Cluster::note_states(JobRecord& job, std::span<const validator::ReplicaVerdict> replicas) {
  for (const validator::ReplicaVerdict& verdict : replicas) {
    ReplicaRecord* const replica = job.find(verdict.replica);
    if (replica == nullptr) continue;
    constexpr std::size_t kept_wrong_results = 20;
    std::vector<core::JobId>& wrong_in = nodes_[replica->node.value].wrong_in;
    const bool was_wrong = replica->verdict.state == validator::ReplicaState::invalid;
    const bool is_wrong = verdict.state == validator::ReplicaState::invalid;
    if (was_wrong && !is_wrong) std::erase(wrong_in, job.id);
    if (is_wrong && !was_wrong) keep_latest(wrong_in, job.id, kept_wrong_results);
    replica->verdict = verdict;
    note_reputation(replica->node);
  }
}

void Cluster::note_reputation(core::NodeId node) {
  if (const auto ppm = coordinator_->validator().reputation(node))
    add_reputation(nodes_[node.value].reputation, {time_, *ppm});
}

void Cluster::on(const validator::Verdict& verdict, core::Time now) {
  JobRecord& job = jobs_.at(verdict.job);
  note_states(job, verdict.replicas);
  JobDecided decided;
  decided.time = now;
  decided.outcome = verdict.outcome;
  decided.why = verdict.why;
  decided.rule = verdict.rule;
  decided.canonical = verdict.canonical;
  decided.digest = verdict.digest;
  decided.confirmed = verdict.confirmed;
  decided.classes = verdict.classes;
  if (verdict.outcome == validator::Outcome::cancelled) decided.reason = job.withdrawn;
  job.decided = std::move(decided);
  if (job.control) {
    NodeRecord& node = nodes_[job.control->node.value];
    controls_.count(job, node, setup_, retest_obstacle(*this, node));
  }
  if (job.control && job.description.name == protocol::timed_name) judge_tier(job, now);
  if (job.control && features().measures_tiers()) note_reading(job, now);
  if (!job.control && features().adds_up_evidence()) checks_.note_wide_losses(job, now);
  effects_.emplace_back(JobWasDecided{job.id});
  newly_decided_.push_back(job.id);
}

void Cluster::on(const validator::VerdictRevised& revised, core::Time now) {
  JobRecord& job = jobs_.at(revised.job);
  note_states(job, revised.replicas);
  job.revisions.push_back({.time = now,
                           .why = revised.why,
                           .canonical_changed = revised.canonical_changed,
                           .canonical = revised.canonical,
                           .digest = revised.digest});
  effects_.emplace_back(VerdictWasRevised{job.id});
  ++purge_count_;
  for (auto later = jobs_.upper_bound(job.id); revised.canonical_changed && later != jobs_.end();
       ++later) {
    const auto& after = later->second.description.after;
    if (later->second.replicas.empty() &&
        std::ranges::count(after, job.id.value, &core::JobDependency::job) != 0)
      ++later->second.replaced_sources;
  }
}

// --- what happens

Result<ReplicaRecord*> Cluster::open_replica(core::JobId job, core::ReplicaId replica) {
  const auto found = jobs_.find(job);
  ReplicaRecord* record = found == jobs_.end() ? nullptr : found->second.find(replica);
  if (record == nullptr || record->phase == ReplicaPhase::ended) {
    return no_such_replica(job, replica);
  }
  return record;
}

void Cluster::leave_node(JobRecord& job, ReplicaRecord& replica, coordinator::ReplicaEnding ending,
                         const ReplicaUsage& usage, core::Time now) {
  replica.left = now;
  replica.usage = usage;
  NodeRecord& node = nodes_[replica.node.value];
  --node.running;
  coordinator_->replica_left(job.id, replica.replica, now);
  const core::Duration elapsed = paid_time(job, replica, node.agent.has_value(), now);
  const ReplicaPrice price = price_at_start(*this, job, replica);
  coordinator::ReplicaUse use{
      .tier = price.tier,
      .usage = coordinator::usage_of(job.plan.request, job.plan.request.cores(), elapsed),
      .ending = ending,
      .held = held_time(job, replica, now),
      .owner = node.spec.owner,
      .speed_permille = price.speed_permille,
      .price_ppm = price.ppm,
      .is_paid_by_time = !is_paid_for_work(*this, node.agent.has_value())};
  // Release 0.1.0 reported no work, so `work_unit` billed the time limit.
  if (features().reports_work()) {
    use.work = coordinator::work_of(job.plan.request, elapsed, price.speed_permille);
  }
  if (paymaster_->replica_ended(job.id, replica.replica, use, now)) {
    coordinator_->tell(validator::AuditRequested{job.id}, now);
  }
}

void Cluster::fail(JobRecord& job, ReplicaRecord& replica, validator::FailureKind how,
                   core::Time now) {
  replica.phase = ReplicaPhase::ended;
  if (job.purged) purges_.push_back(job.id);
  if (excuses_control(job, replica, now)) how = validator::FailureKind::aborted;
  // Slurm calls it a timeout. For an agent, that means silence.
  const bool timed_out =
      replica.lost && (replica.lost->how == "wall_limit" ||
                       (replica.lost->how == "timeout" && !nodes_[replica.node.value].agent));
  const std::uint32_t symptom = replica.lost ? symptom_of(*replica.lost) : 0;
  coordinator_->tell(validator::ReplicaFailed{job.id, replica.replica, how, symptom,
                                              replica.lost && replica.lost->may_repeat, timed_out},
                     now);
}

Result<void> Cluster::on(const ReplicaCommitted& fact, core::Time now) {
  const auto open = open_replica(fact.job, fact.replica);
  if (!open) return open.error();
  ReplicaRecord& replica = **open;
  if (replica.phase != ReplicaPhase::on_node) return no_such_replica(fact.job, fact.replica);
  JobRecord& job = jobs_.at(fact.job);
  if (replica.stopped && job.decided) {
    // Its node may have read the result that has won.
    return on(ReplicaLost{.job = fact.job,
                          .replica = fact.replica,
                          .ending = coordinator::ReplicaEnding::aborted,
                          .how = "cancelled",
                          .message = "its result came after the verdict",
                          .exit_status = 0,
                          .usage = fact.usage},
              now);
  }
  replica.phase = ReplicaPhase::committed;
  replica.commitment = fact.commitment;
  if (job.control) job.control->reading = fact.reading;
  nodes_[replica.node.value].last_result = {fact.job, fact.replica};
  coordinator_->tell(validator::ResultCommitted{fact.job, fact.replica}, now);
  leave_node(job, replica, coordinator::ReplicaEnding::result, fact.usage, now);
  return {};
}

Result<void> Cluster::on(const ResultRevealed& fact, core::Time now) {
  const auto open = open_replica(fact.job, fact.replica);
  if (!open) return open.error();
  ReplicaRecord& replica = **open;
  if (replica.phase != ReplicaPhase::committed) return no_such_replica(fact.job, fact.replica);
  if (!fact.proven) {
    replica.problem = fact.problem;
    const auto how =
        fact.blameless ? validator::FailureKind::aborted : validator::FailureKind::bad_proof;
    fail(jobs_.at(fact.job), replica, how, now);
    return {};
  }
  replica.phase = ReplicaPhase::ended;
  replica.digest = fact.digest;
  replica.comparisons = fact.comparisons;
  replica.is_recorded = fact.is_recorded;
  replica.next_experiment = fact.next_experiment;
  JobRecord& job = jobs_.at(fact.job);
  if (job.purged) purges_.push_back(job.id);
  if (excuses_control(job, replica, now)) {
    coordinator_->tell(
        validator::ReplicaFailed{job.id, fact.replica, validator::FailureKind::aborted}, now);
    return {};
  }
  if (!job.decided) correct_comparisons(job, fact, *coordinator_, now);
  const bool is_known_answer = job.control && job.control->answer == fact.digest;
  std::vector<validator::Comparison> comparisons;
  comparisons.reserve(fact.comparisons.size());
  for (const ResultComparison& one : fact.comparisons) comparisons.push_back(for_validator(one));
  coordinator_->tell(
      validator::ResultReported{.job = fact.job,
                                .replica = fact.replica,
                                .digest = fact.digest,
                                .comparisons = comparisons,
                                .is_known_answer = is_known_answer,
                                .wants_tie_break = fact.wants_tie_break,
                                .wants_experiment = fact.next_experiment != NextExperiment::none,
                                .is_recorded = fact.is_recorded},
      now);
  return {};
}

Result<void> Cluster::on(const ReplicaTicked& fact, core::Time now) {
  const auto open = open_replica(fact.job, fact.replica);
  if (!open) return open.error();
  ReplicaRecord& replica = **open;
  if (replica.phase != ReplicaPhase::on_node || fact.tick < replica.tick) {
    return no_such_replica(fact.job, fact.replica);
  }
  replica.tick = fact.tick;
  replica.word = fact.word;
  if (!replica.stopped) paymaster_->tick(fact.job, fact.replica, fact.tick, now);
  return {};
}

Result<void> Cluster::on(const ReplicaRetried& fact, core::Time now) {
  const auto open = open_replica(fact.job, fact.replica);
  if (!open) return open.error();
  ReplicaRecord& replica = **open;
  const bool is_next = fact.attempt == replica.attempt + 1;
  if (replica.phase != ReplicaPhase::on_node || !is_next) {
    return no_such_replica(fact.job, fact.replica);
  }
  replica.attempt = fact.attempt;
  replica.started = now;  // nobody pays for what came to nothing
  replica.nonce = nonce_of(fact.job, replica);
  effects_.emplace_back(StartExecutor{fact.job, fact.replica});
  return {};
}

Result<void> Cluster::on(const ReplicaPlaced& fact, core::Time /*now*/) {
  const auto job = jobs_.find(fact.job);
  QueuedReplica* queued = job == jobs_.end() ? nullptr : job->second.find_queued(fact.replica);
  if (queued == nullptr || queued->attempt != fact.attempt) {
    return core::make_error(core::ErrorCode::not_found,
                            "the replica is unknown or no longer needed");
  }
  queued->launch = fact.launch;
  queued->other_nodes.clear();
  for (const std::string& name : fact.other_nodes) {
    if (const NodeRecord* other = find_node(name)) queued->other_nodes.push_back(other->id);
  }
  const NodeRecord* node = find_node(fact.node);
  const bool is_possible = node != nullptr &&
                           queued->other_nodes.size() == fact.other_nodes.size() &&
                           (queued->may_share_nodes() ||
                            !shares_further_node(job->second, node->id, queued->other_nodes));
  // An id that no node has: then the replica is asked for anew, as on any other wrong node.
  const core::NodeId id =
      is_possible ? node->id : core::NodeId{static_cast<std::uint32_t>(nodes_.size())};
  if (coordinator_->replica_placed(fact.job, fact.replica, id)) return {};
  return core::make_error(core::ErrorCode::refused,
                          "the replica must not run on node '" + fact.node + '\'');
}

Result<void> Cluster::on(const ReplicaRefused& fact, core::Time now) {
  const auto job = jobs_.find(fact.job);
  if (job == jobs_.end()) return no_such_replica(fact.job, fact.replica);
  auto& queued = job->second.queued;
  const auto replica = std::find_if(queued.begin(), queued.end(), [&](const auto& one) {
    return one.replica == fact.replica && one.attempt == fact.attempt;
  });
  if (replica == queued.end()) return no_such_replica(fact.job, fact.replica);
  replica->refused = fact.message;
  // The coordinator then asks for slower nodes too.
  if (fact.for_good && replica->request.min_speed_permille == 0) {
    job->second.refused = fact.message;
    queued.erase(replica);
  }
  coordinator_->replica_refused(fact.job, fact.replica, fact.for_good, now);
  return {};
}

Result<void> Cluster::on(const ReplicaLost& fact, core::Time now) {
  const auto open = open_replica(fact.job, fact.replica);
  if (!open) return open.error();
  ReplicaRecord& replica = **open;
  if (replica.phase != ReplicaPhase::on_node) return no_such_replica(fact.job, fact.replica);
  JobRecord& job = jobs_.at(fact.job);
  replica.lost = fact;
  // Otherwise it would pay to sit jobs out.
  const auto ending = job.was_outrun(replica) ? coordinator::ReplicaEnding::no_reply : fact.ending;
  leave_node(job, replica, ending, fact.usage, now);
  fail(job, replica, failure_of(fact.ending), now);
  return {};
}

}  // namespace nexa::daemon
