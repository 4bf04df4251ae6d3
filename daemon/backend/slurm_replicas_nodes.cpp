// What the nodes of a Slurm cluster ask for, and hand in.

#include <filesystem>

#include <spdlog/spdlog.h>

#include "daemon/backend/executors.hpp"
#include "daemon/backend/slurm_replicas.hpp"
#include "daemon/events/event_sink.hpp"
#include "protocol/key_names.hpp"

namespace nexa::daemon {

using core::Result;

/// Results that came whole when nexad was about to end are not announced again.
void SlurmReplicas::resume(const core::ReplicaAttempt& key) {
  const ReplicaRecord* replica = find_begun(key);
  if (replica == nullptr) return;
  if (std::filesystem::exists(events_.folder_of(*events_.cluster().find(key.job), *replica)))
    handed_in(key);
}

void SlurmReplicas::handed_in(const core::ReplicaAttempt& key) {
  give_up_at_.erase(key);
  record_end(events_, key);
  const SlurmJob* job = find(key);
  if (job == nullptr || !is_over(*job)) return;
  look_for_killing(key);
  jobs_.erase(key);
}

/// A node without a disk has a new key after each boot. Its old key stays as long as a result that
/// was signed with it may still be verified.
void SlurmReplicas::enrol(const std::string& node, const base::PublicKey& key) {
  const Cluster& cluster = events_.cluster();
  const formats::SlurmSettings& settings = *cluster.setup().slurm;
  const NodeRecord* const record = cluster.find_node(node);
  if (!settings.enrol || settings.keys.contains(node) || record == nullptr || record->removed ||
      record->agent)
    return;
  const std::string text = base::NoteKey(protocol::node_name(cluster.setup().name, node),
                                         base::NoteAlgorithm::ed25519, key)
                               .to_text();
  if (text == record->enrolled_key || !base::NoteKey::parse(text)) return;
  for (const auto& [id, job] : cluster.jobs()) {
    for (const ReplicaRecord& replica : job.replicas) {
      if (replica.node == record->id && replica.phase != ReplicaPhase::ended) return;
    }
  }
  spdlog::info("node {} enrols with {} key {}", node,
               record->enrolled_key.empty() ? "the" : "the new", text);
  static_cast<void>(events_.tell(NodeEnrolled{node, text}).has_value());
}

const ReplicaRecord* SlurmReplicas::find_running(const core::ReplicaAttempt& key,
                                                 const std::string& node) const {
  const ReplicaRecord* replica = find_begun(key);
  const bool runs = replica != nullptr && replica->phase == ReplicaPhase::on_node &&
                    events_.cluster().nodes()[replica->node.value].node.name == node;
  return runs ? replica : nullptr;
}

Result<protocol::ReplicaTask> SlurmReplicas::start_on(const core::ReplicaAttempt& key,
                                                      const std::string& node) {
  const ReplicaRecord* replica = find_running(key, node);
  if (replica == nullptr && find_queued(key) != nullptr) {
    if (auto given = gateway_.check_given_to(key, find(key), node); !given) return given.error();
    std::set<std::string> others = names_in(find(key)->node);
    others.erase(node);
    const auto placed = events_.tell(ReplicaPlaced{key.job,
                                                   key.replica,
                                                   key.attempt,
                                                   node,
                                                   find(key)->launch,
                                                   {others.begin(), others.end()}});
    // Without the select plugin, Slurm may put two replicas into one fault domain.
    if (!placed && placed.error().code == core::ErrorCode::refused) {
      return core::make_error(core::ErrorCode::conflict, placed.error().message);
    }
    if (!placed) return placed.error();
    replica = find_running(key, node);
  }
  if (replica == nullptr || replica->stopped) {
    return core::make_error(core::ErrorCode::refused,
                            "replica " + to_text(key) + " is not expected on node " + node);
  }
  return tasks_.task_of(*events_.cluster().find(key.job), *replica);
}

std::optional<HandInPlace> SlurmReplicas::place_of(const core::ReplicaAttempt& key,
                                                   const std::string& node) const {
  const ReplicaRecord* replica = find_running(key, node);
  if (replica == nullptr) return std::nullopt;
  const JobRecord& job = *events_.cluster().find(key.job);
  return HandInPlace{events_.folder_of(job, *replica), tasks_.task_of(job, *replica).limits};
}

LogWish SlurmReplicas::take_printed(LiveLogs& logs, const core::ReplicaAttempt& key,
                                    const std::string& node,
                                    const protocol::PrintedLogs& printed) const {
  // All replicas together then make at most 20 connections per second.
  constexpr std::uint64_t pause_ms_per_replica = 50;
  constexpr std::uint64_t least_pause_ms = 5000;
  constexpr std::uint64_t pause_ms_if_followed = 1000;
  if (find_running(key, node) != nullptr) {
    logs.add(key, printed);
    if (const auto offsets = logs.wanted(key, events_.now()))
      return {offsets, pause_ms_if_followed};
  }
  std::uint64_t running = 0;
  for (const NodeRecord& one : events_.cluster().nodes()) running += one.agent ? 0 : one.running;
  return {std::nullopt, std::max(least_pause_ms, running * pause_ms_per_replica)};
}

}  // namespace nexa::daemon
