#include "daemon/backend/agent_backend.hpp"

#include <unistd.h>

#include <spdlog/spdlog.h>
#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/crypto/secrets.hpp"
#include "base/crypto/sha256.hpp"
#include "base/text/plain_text.hpp"
#include "base/text/values.hpp"
#include "daemon/backend/class_reports.hpp"
#include "daemon/backend/executors.hpp"
#include "daemon/events/event_sink.hpp"
#include "daemon/events/screening_request.hpp"
#include "ledger/proofs/payword.hpp"

namespace nexa::daemon {
namespace {

using coordinator::ReplicaEnding;

constexpr int heartbeats_until_offline = 3;
constexpr int heartbeats_per_recorded_tick = 6;
constexpr core::Duration sweep_interval{100'000};
/// Keeps an agent from filling the event log.
constexpr core::Duration least_between_changes = core::seconds(1);
constexpr core::Duration between_offer_retries = core::seconds(60);
constexpr core::Duration between_tier_requests = core::seconds(900);
constexpr core::Duration tier_check_period = core::seconds(86'400);
/// When an agent becomes free. The periodic pass has no such limit.
constexpr std::size_t most_quick_misses = 64;

void reply_now(AgentBackend::Reply& reply) {
  if (reply) std::exchange(reply, nullptr)();
}

}  // namespace

bool is_tier_check_due(const Cluster& cluster, const NodeRecord& node, core::Time now) {
  if (!node.agent || node.agent->claimed_tier == cluster.base_tier()) return false;
  // Soon after a miss, and less often for a machine that stays too slow.
  const std::uint32_t missed = std::min(node.agent->missed_checks, 8U);
  core::Duration period =
      std::min(tier_check_period,
               missed == 0 ? tier_check_period : between_tier_requests * (1 << (missed - 1)));
  // Every other screening still runs the kernels.
  if (const auto& screening = cluster.setup().screening)
    period = std::min(period, screening->period * 3 / 2);
  return now - node.agent->checked > period;
}

AgentBackend::AgentBackend(EventSink& events) : events_(events) {
  for (const NodeRecord& node : events.cluster().nodes()) {
    if (node.agent && node.agent->online) session_of(node.id);
  }
}

AgentBackend::Session& AgentBackend::session_of(core::NodeId node) {
  const auto [found, is_new] = sessions_.try_emplace(node);
  if (is_new) {
    found->second.head = base::random_digest();
    found->second.heard = events_.now();
  }
  return found->second;
}

std::string AgentBackend::upload_file(const core::ReplicaAttempt& key) const {
  return events_.state().uploads() + '/' + to_text(key);
}

void AgentBackend::remove_stale_uploads() const {
  std::error_code ignored;
  for (const auto& entry :
       std::filesystem::directory_iterator(events_.state().uploads(), ignored)) {
    const auto key = core::parse_replica_attempt(entry.path().filename().string());
    if (!key || !running_.contains(*key)) std::filesystem::remove_all(entry.path(), ignored);
  }
}

// --- replicas

void AgentBackend::submit(const core::ReplicaAttempt& key) {
  const JobRecord& job = *events_.cluster().find(key.job);
  const ReplicaRecord& replica = *job.find(key.replica);
  if (replica.phase != ReplicaPhase::on_node || running_.contains(key)) return;
  Running& running = running_[key];
  running.node = replica.node;
  running.resources = job.plan.request.per_slot;
  // The agent may have had to wait for nexad.
  running.deadline = std::max(replica.started + job.plan.limit, events_.now() + upload_timeout);
  running.tick = replica.tick;
  running.word = replica.word;
  Session& session = session_of(replica.node);
  session.replicas.insert(key);
  session.used += running.resources;
  is_idle_ = false;
  reply_now(session.reply);
}

void AgentBackend::resume(const core::ReplicaAttempt& key) {
  const JobRecord& job = *events_.cluster().find(key.job);
  const ReplicaRecord& replica = *job.find(key.replica);
  submit(key);
  if (const auto running = running_.find(key); running != running_.end())
    running->second.is_resumed = true;
  if (::access(events_.folder_of(job, replica).c_str(), F_OK) == 0) return handed_in(key);
  if (replica.stopped) cancel(key);
}

bool AgentBackend::is_overdue_by_outage(const core::ReplicaAttempt& key) const {
  const auto running = running_.find(key);
  if (running == running_.end()) return false;
  const JobRecord& job = *events_.cluster().find(key.job);
  const core::Time started = job.find(key.replica)->started;
  const core::Time now = events_.now();
  const bool has_met_outage = running->second.is_resumed || running->second.has_met_full_disk ||
                              events_.cluster().outages().latest(now) >= started;
  return has_met_outage && !job.decided && now >= started + job.plan.limit;
}

core::Time AgentBackend::deadline_of(const Running& running) const {
  return std::max(running.deadline, excused_until(events_.cluster().outages(), events_.now()));
}

void AgentBackend::note_full_disk(const core::ReplicaAttempt& key) {
  const auto running = running_.find(key);
  if (running == running_.end()) return;
  running->second.deadline = std::max(running->second.deadline, events_.now() + upload_timeout);
  if (std::exchange(running->second.has_met_full_disk, true)) return;
  spdlog::warn("the disk of the state directory is nearly full; the result of replica {} waits",
               to_text(key));
}

std::size_t AgentBackend::results_without_room() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      running_, [](const auto& running) { return running.second.has_met_full_disk; }));
}

std::vector<core::NodeId> AgentBackend::shared_identities() const {
  std::vector<core::NodeId> nodes;
  for (const auto& [node, session] : sessions_) {
    if (session.processes.is_shared(events_.now())) nodes.push_back(node);
  }
  return nodes;
}

void AgentBackend::cancel(const core::ReplicaAttempt& key) {
  queued_.erase(key);
  // Its time limit has passed while nexad could take no result. The agent may have the result.
  if (is_overdue_by_outage(key) && events_.now() < deadline_of(running_.at(key))) return;
  lose(key, ReplicaEnding::aborted, "cancelled", "it was stopped");
}

AgentBackend::Running* AgentBackend::find(const core::ReplicaAttempt& key, core::NodeId node) {
  const auto found = running_.find(key);
  return found != running_.end() && found->second.node == node ? &found->second : nullptr;
}

void AgentBackend::forget(const core::ReplicaAttempt& key) {
  Running& running = running_.at(key);
  record_ticks(key, running);
  Session& session = session_of(running.node);
  session.replicas.erase(key);
  session.used -= running.resources;
  running_.erase(key);
  ::unlink(upload_file(key).c_str());
  has_new_room_ = true;
  session.reply_at = {};
}

void AgentBackend::handed_in(const core::ReplicaAttempt& key) {
  if (!running_.contains(key)) return;
  forget(key);
  record_end(events_, key);
}

void AgentBackend::lose(const core::ReplicaAttempt& key, ReplicaEnding ending, std::string how,
                        std::string message) {
  if (!running_.contains(key)) return;
  const bool was_out_of_reach =
      how == "offline" || (how == "cancelled" && is_overdue_by_outage(key));
  forget(key);
  const ReplicaLost lost{.job = key.job,
                         .replica = key.replica,
                         .ending = ending,
                         .how = std::move(how),
                         .message = std::move(message),
                         .exit_status = 0,
                         .usage = {},
                         .may_repeat = was_out_of_reach};
  static_cast<void>(events_.tell(lost).has_value());
}

void AgentBackend::revoked(core::NodeId node) {
  Session& session = session_of(node);
  for (const core::ReplicaAttempt& key : std::set(session.replicas)) {
    lose(key, ReplicaEnding::node_lost, "revoked", "its agent's key was revoked");
  }
  reply_now(session.reply);
  sessions_.erase(node);
}

// --- in a Slurm cluster

bool AgentBackend::place(const core::ReplicaAttempt& key) {
  const Cluster& cluster = events_.cluster();
  const JobRecord* const job = cluster.find(key.job);
  const QueuedReplica* const queued = job == nullptr ? nullptr : job->find_queued(key.replica);
  queued_.erase(key);
  if (queued == nullptr || queued->attempt != key.attempt ||
      (queued->request.tiers & cluster.tiers().agent_numbers()) == 0) {
    return false;
  }
  const auto has_room = [&](core::NodeId id) {
    const NodeRecord& node = cluster.nodes()[id.value];
    return node.agent &&
           node.spec.capacity.contains(session_of(id).used + queued->request.per_slot);
  };
  const auto id = cluster.coordinator().direct_node({key.job, key.replica, has_room}, queued->since,
                                                    events_.now());
  if (!id) {
    queued_.insert(key);
    return false;
  }
  // If the coordinator objects, it queues another attempt.
  const std::string& name = cluster.nodes()[id->value].node.name;
  if (events_.tell(ReplicaPlaced{key.job, key.replica, key.attempt, name, 0, {}})) submit(key);
  return true;
}

void AgentBackend::place_queued(std::size_t most_misses) {
  const auto has_room = [&](const auto& session) {
    const NodeRecord& node = events_.cluster().nodes()[session.first.value];
    return node.agent->takes_work() && session.second.used.cores < node.spec.capacity.cores;
  };
  auto next = queued_.begin();
  while (next != queued_.end() && most_misses > 0 &&
         std::any_of(sessions_.begin(), sessions_.end(), has_room)) {
    const core::ReplicaAttempt key = *next;
    if (place(key)) {
      placed_.push_back(key);
    } else {
      --most_misses;
    }
    next = queued_.upper_bound(key);
  }
}

// --- heartbeats

core::Result<void> AgentBackend::take_ticks(const core::ReplicaAttempt& key,
                                            const protocol::Ticks& ticks) {
  Running& running = running_.at(key);
  if (!running.word) {
    running.word = ticks.anchor;
    running.recorded = {};
  }
  const core::Time started = events_.cluster().find(key.job)->find(key.replica)->started;
  const auto elapsed = static_cast<std::uint64_t>((events_.now() - started) / core::seconds(1));
  // Clocks differ a little. Pay never exceeds the time that nexad has measured.
  if (ticks.tick <= running.tick || ticks.tick > elapsed + elapsed / 100 + 2) return {};
  // After a long outage the agent counts from a tick that was not recorded. The reply corrects it.
  if (ticks.tick - running.tick > protocol::most_ticks_at_once) return {};
  ledger::PayWordMeter meter(base::sha256_of_parts, *running.word, protocol::most_ticks_at_once,
                             protocol::most_ticks_at_once);
  if (!meter.accept(ticks.tick - running.tick, ticks.word)) {
    return core::make_error(core::ErrorCode::invalid_argument,
                            "the word of replica " + to_text(key) + " does not continue its chain");
  }
  running.tick = ticks.tick;
  running.word = ticks.word;
  return {};
}

void AgentBackend::record_ticks(const core::ReplicaAttempt& key, Running& running) {
  const ReplicaRecord& replica = *events_.cluster().find(key.job)->find(key.replica);
  if (running.word == replica.word) return;
  running.recorded = events_.now();
  const ReplicaTicked ticked{key.job, key.replica, running.tick, *running.word};
  static_cast<void>(events_.tell(ticked).has_value());
}

void AgentBackend::follow_state(core::NodeId id, const protocol::Heartbeat& heartbeat) {
  Session& session = session_of(id);
  const NodeRecord& node = events_.cluster().nodes()[id.value];
  const core::Time now = events_.now();
  const bool is_other_state =
      node.agent->online == heartbeat.leaving || node.agent->resting != heartbeat.resting;
  const bool is_new_offer = heartbeat.offer &&
                            heartbeat.offer->revision > node.agent->offer.revision &&
                            (heartbeat.offer->revision != session.refused_revision ||
                             now - session.changed > between_offer_retries);
  const bool is_new_class = is_new_report(events_.cluster(), node, heartbeat.host_class) &&
                            heartbeat.host_class != session.host_class;
  if (!is_other_state && !is_new_offer && !is_new_class) return;
  const bool is_leaving = heartbeat.leaving && node.agent->online;
  if (now - session.changed < least_between_changes && !is_leaving) {
    session.reply_at = std::min(session.reply_at, session.changed + least_between_changes);
    return;
  }
  session.changed = now;
  session.reply_at = {};
  has_new_room_ = true;
  if (is_new_class) report_class(events_, node, session.host_class = heartbeat.host_class);
  if (is_new_offer) {
    const auto taken = events_.tell(AgentOffered{node.node.name, *heartbeat.offer});
    session.refused_revision = taken ? 0 : heartbeat.offer->revision;
    session.offer_error = taken ? "" : taken.error().message;
  }
  if (!is_other_state) return;
  const AgentSeen seen{node.node.name, !heartbeat.leaving, heartbeat.resting, now};
  static_cast<void>(events_.tell(seen).has_value());
}

core::Result<void> AgentBackend::take_heartbeat(core::NodeId node,
                                                const protocol::Heartbeat& heartbeat,
                                                const core::Digest& digest, Reply reply) {
  Session& session = session_of(node);
  if (heartbeat.previous != session.head) {
    return core::make_error(core::ErrorCode::conflict, "the heartbeat does not continue the chain",
                            "ask for the session's head, and send a new heartbeat");
  }
  const core::Duration interval = events_.cluster().setup().agents.heartbeat;
  std::set<core::ReplicaAttempt> held;
  for (const protocol::HeldReplica& replica : heartbeat.replicas) {
    Running* const running = held.insert(replica.key).second ? find(replica.key, node) : nullptr;
    if (running == nullptr || !replica.ticks) continue;
    if (auto taken = take_ticks(replica.key, *replica.ticks); !taken) return taken;
    if (events_.now() - running->recorded >= interval * heartbeats_per_recorded_tick) {
      record_ticks(replica.key, *running);
    }
  }
  for (const protocol::HeldReplica& replica : heartbeat.replicas) {
    if (replica.returned.empty() || find(replica.key, node) == nullptr) continue;
    lose(replica.key, ReplicaEnding::node_lost, "returned",
         "its agent gave it back: " + base::plain_line(replica.returned.substr(0, 1024)));
  }
  reply_now(session.reply);
  session.head = digest;
  session.processes.note(heartbeat.process, events_.now());
  session.heard = events_.now();
  session.has_left = heartbeat.leaving;
  session.has_beaten = true;
  session.rest = heartbeat.rest;
  session.cannot_unpack = !heartbeat.unpacks;
  session.reply = std::move(reply);
  session.reply_at = events_.now() + interval;
  is_idle_ = false;
  follow_state(node, heartbeat);
  if (!heartbeat.waits || held != session.replicas) reply_now(session.reply);
  return {};
}

void AgentBackend::reply_within(core::NodeId node, core::Duration wait) {
  Session& session = session_of(node);
  session.reply_at = std::min(session.reply_at, events_.now() + wait);
}

core::Time AgentBackend::last_seen(core::NodeId node) const {
  const auto session = sessions_.find(node);
  return session != sessions_.end() && session->second.has_beaten
             ? session->second.heard
             : events_.cluster().nodes()[node.value].agent->seen;
}

protocol::Rest AgentBackend::rest_of(core::NodeId node) const {
  const auto session = sessions_.find(node);
  return session == sessions_.end() ? protocol::Rest::unknown : session->second.rest;
}

// --- time

void AgentBackend::look_at(core::NodeId id, Session& session, core::Time now) {
  if (session.reply_at <= now) reply_now(session.reply);
  const Cluster& cluster = events_.cluster();
  const NodeRecord& node = cluster.nodes()[id.value];
  const formats::AgentSettings& settings = cluster.setup().agents;
  const core::Duration silence = now - std::max(session.heard, listening_since_);
  if (node.agent->online && silence > settings.heartbeat * heartbeats_until_offline) {
    static_cast<void>(
        events_.tell(AgentSeen{node.node.name, false, node.agent->resting, last_seen(id)})
            .has_value());
  }
  if (!node.agent->online) {
    // An agent that was stopped has ended its replicas. Only a restart or an upload is worth a
    // wait.
    const bool is_gone =
        session.has_left && silence > settings.heartbeat * heartbeats_until_offline;
    for (const core::ReplicaAttempt& key : std::set(session.replicas)) {
      const bool may_go_on = !is_gone || ::access(upload_file(key).c_str(), F_OK) == 0;
      if (running_.at(key).word && may_go_on && silence <= settings.lost_after) continue;
      lose(key, ReplicaEnding::node_lost, "offline", "its agent went offline");
    }
  }
  if (node.agent->online || !session.replicas.empty()) is_idle_ = false;
  if (node.agent->takes_work() && !node.drained && !node.quarantine &&
      now - session.check_asked > between_tier_requests && is_tier_check_due(cluster, node, now) &&
      cluster.features().attributes_faults()) {
    session.check_asked = now;
    static_cast<void>(request_screening(events_, node, "tier check").has_value());
  }
}

void AgentBackend::sweep(core::Time now) {
  if (now - next_sweep_ > events_.cluster().setup().agents.heartbeat) listening_since_ = now;
  next_sweep_ = now + sweep_interval;
  is_idle_ = true;
  for (auto& [id, session] : sessions_) look_at(id, session, now);
  std::vector<core::ReplicaAttempt> late;
  for (const auto& [key, running] : running_) {
    if (deadline_of(running) <= now && !running.is_finishing) late.push_back(key);
  }
  for (const core::ReplicaAttempt& key : late) {
    if (is_overdue_by_outage(key)) cancel(key);
    lose(key, ReplicaEnding::no_reply, "timeout", "its agent uploaded no result in time");
  }
}

void AgentBackend::advance(core::Time now) {
  if (sessions_.empty()) return;
  if (now >= next_sweep_) sweep(now);
  const bool is_periodic = now >= next_placing_;
  if (is_periodic) next_placing_ = now + events_.cluster().setup().agents.heartbeat;
  if (std::exchange(has_new_room_, false) || is_periodic) {
    place_queued(is_periodic ? SIZE_MAX : most_quick_misses);
  }
}

std::optional<core::Time> AgentBackend::next_event() const {
  return sessions_.empty() || is_idle_ ? std::nullopt : std::optional(next_sweep_);
}

}  // namespace nexa::daemon
