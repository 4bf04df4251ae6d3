#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <utility>

#include "daemon/backend/backend.hpp"
#include "daemon/backend/process_history.hpp"
#include "daemon/state/cluster.hpp"
#include "protocol/agent_messages.hpp"

namespace nexa::daemon {

class EventSink;

/// Whether an agent's next control job is the timed one that checks its claimed tier.
bool is_tier_check_due(const Cluster& cluster, const NodeRecord& node, core::Time now);

/// The replicas of contributors' agents. nexad never connects to an agent: it answers the agent's
/// heartbeats with the replicas that it is to run. Nothing here is stored; after a restart the
/// replicas follow from the cluster, and each agent begins a new chain of heartbeats.
class AgentBackend final : public Backend {
 public:
  /// Answers a heartbeat.
  using Reply = std::function<void()>;

  struct Running {
    core::NodeId node;
    core::Resources resources;
    core::Time deadline{};
    std::uint64_t tick = 0;  ///< may be ahead of the recorded one
    std::optional<core::Digest> word;
    core::Time recorded{};
    bool is_finishing = false;             ///< its upload is being unpacked
    bool has_met_full_disk = false;        ///< its result did not fit
    bool is_resumed = false;               ///< it has started under an earlier process of nexad
    std::vector<std::string> input_files;  ///< once the agent has asked for one
  };

  /// `events` must outlive this.
  explicit AgentBackend(EventSink& events);

  void submit(const core::ReplicaAttempt& key) override;
  void cancel(const core::ReplicaAttempt& key) override;
  void advance(core::Time now) override;
  [[nodiscard]] std::optional<core::Time> next_event() const override;
  [[nodiscard]] std::string pending_reason(const core::ReplicaAttempt& /*key*/) const override {
    return "waits for an agent";
  }
  void resume(const core::ReplicaAttempt& key) override;

  /// Gives a replica from Slurm's queue to an agent that is free now. False: it will be tried
  /// again.
  bool place(const core::ReplicaAttempt& key);
  /// The replicas placed since the last call. They leave Slurm's queue once those events are
  /// durable.
  std::vector<core::ReplicaAttempt> take_placed() { return std::exchange(placed_, {}); }

  /// What the agent's next heartbeat must name as `previous`.
  const core::Digest& head_of(core::NodeId node) { return session_of(node).head; }
  /// `digest` is that of the heartbeat as it was signed. `reply` is called once there is news, or
  /// after the heartbeat interval. Errors: `conflict` for a heartbeat that does not continue the
  /// chain; `invalid_argument` for a forged PayWord.
  core::Result<void> take_heartbeat(core::NodeId node, const protocol::Heartbeat& heartbeat,
                                    const core::Digest& digest, Reply reply);
  [[nodiscard]] const std::set<core::ReplicaAttempt>& replicas_of(core::NodeId node) {
    return session_of(node).replicas;
  }
  /// Why the agent's last offer was refused; empty: it was not.
  [[nodiscard]] const std::string& offer_error_of(core::NodeId node) {
    return session_of(node).offer_error;
  }
  /// Whether the agent's last heartbeat shows a release without packed directories.
  [[nodiscard]] bool cannot_unpack(core::NodeId node) { return session_of(node).cannot_unpack; }
  /// Shortens the wait for the response to the agent's heartbeat.
  void reply_within(core::NodeId node, core::Duration wait);
  /// When the agent's last heartbeat came, as far as nexad knows; zero: never.
  [[nodiscard]] core::Time last_seen(core::NodeId node) const;
  [[nodiscard]] protocol::Rest rest_of(core::NodeId node) const;
  /// Null unless the replica runs on this node.
  Running* find(const core::ReplicaAttempt& key, core::NodeId node);
  core::Result<void> take_ticks(const core::ReplicaAttempt& key, const protocol::Ticks& ticks);

  /// nexad has no room for the replica's result. Its deadline waits while the agent keeps trying.
  void note_full_disk(const core::ReplicaAttempt& key);
  [[nodiscard]] std::size_t results_without_room() const;
  /// The agents whose key was recently used by two processes in turn.
  [[nodiscard]] std::vector<core::NodeId> shared_identities() const;

  /// The replica's directory is in its place.
  void handed_in(const core::ReplicaAttempt& key);
  void lose(const core::ReplicaAttempt& key, coordinator::ReplicaEnding ending, std::string how,
            std::string message);
  /// Ends the replicas and the chain of an agent whose key was revoked.
  void revoked(core::NodeId node);

  [[nodiscard]] std::string upload_file(const core::ReplicaAttempt& key) const;
  /// Deletes the uploads of replicas that were not resumed.
  void remove_stale_uploads() const;

 private:
  struct Session {
    core::Digest head;
    core::Time heard{};
    core::Time changed{};  ///< when a heartbeat last caused an event about the node
    Reply reply;           ///< of the heartbeat that is held
    core::Time reply_at{};
    std::set<core::ReplicaAttempt> replicas;
    core::Resources used;
    std::uint64_t refused_revision = 0;
    std::string offer_error;
    std::string host_class;  ///< that it has reported last
    core::Time check_asked{};
    bool has_left = false;  ///< its last heartbeat said that it is shutting down
    bool cannot_unpack = false;
    bool has_beaten = false;  ///< to this process of nexad
    protocol::Rest rest = protocol::Rest::unknown;
    ProcessHistory processes;
  };

  Session& session_of(core::NodeId node);
  void follow_state(core::NodeId node, const protocol::Heartbeat& heartbeat);
  void record_ticks(const core::ReplicaAttempt& key, Running& running);
  [[nodiscard]] bool is_overdue_by_outage(const core::ReplicaAttempt& key) const;
  [[nodiscard]] core::Time deadline_of(const Running& running) const;
  void forget(const core::ReplicaAttempt& key);
  void sweep(core::Time now);
  void look_at(core::NodeId id, Session& session, core::Time now);
  void place_queued(std::size_t most_misses);

  EventSink& events_;
  std::map<core::NodeId, Session> sessions_;
  std::map<core::ReplicaAttempt, Running> running_;
  std::set<core::ReplicaAttempt> queued_;  ///< in a Slurm cluster: those that agents may take
  std::vector<core::ReplicaAttempt> placed_;
  bool has_new_room_ = false;
  bool is_idle_ = false;  ///< no agent is online and none has a replica
  core::Time next_sweep_{};
  core::Time listening_since_{};  ///< when nexad was last late for heartbeats itself
  core::Time next_placing_{};
};

}  // namespace nexa::daemon
