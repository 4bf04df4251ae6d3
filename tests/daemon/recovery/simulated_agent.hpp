#pragma once

#include <map>
#include <string>

#include "ledger/proofs/payword.hpp"
#include "tests/daemon/recovery/simulated_nexad.hpp"

namespace nexa::daemon::recovery {

/// An honest agent, as `docs/reference/agent-protocol.md` describes it.
struct SimulatedAgent {
  struct Replica {
    SimulatedTask task;
    core::Duration ran{};
    ledger::PayWordChain words;
  };

  std::string name;
  bool ignores_nonces = false;  ///< as release 0.2.0 does
  core::Time asleep_until{};    ///< nothing runs; never: it has left
  core::Time cut_off_until{};   ///< replicas run on
  core::Time full_until{};      ///< of its disk
  core::Time idle_since{};      ///< healthy, in contact and without work
  std::map<core::ReplicaAttempt, Replica> replicas{};

  void run_for(core::Duration time, core::Time now) {
    for (auto& [key, replica] : replicas) {
      if (now >= asleep_until) replica.ran = std::min(replica.ran + time, replica.task.run_time);
    }
    if (!replicas.empty() || now < std::max({asleep_until, cut_off_until, full_until}))
      idle_since = now;
  }

  /// Uploads, and sends a heartbeat. False if it cannot reach nexad.
  bool call(SimulatedNexad& nexad, core::Time now) {
    const NodeRecord* const node = nexad.cluster().find_node(name);
    if (node == nullptr || now < std::max(asleep_until, cut_off_until)) return false;
    protocol::Heartbeat heartbeat;
    heartbeat.previous = nexad.agents->head_of(node->id);
    heartbeat.waits = false;
    for (auto& [key, replica] : replicas) {
      const AgentBackend::Running* const running = nexad.agents->find(key, node->id);
      const auto tick = static_cast<std::uint64_t>(replica.ran / core::seconds(1));
      const protocol::Ticks ticks{replica.words.anchor(), tick, replica.words.word(tick)};
      heartbeat.replicas.push_back({key, ticks, now < full_until ? "the disk is full" : ""});
      if (running == nullptr || now < full_until || replica.ran < replica.task.run_time) continue;
      if (!nexad.has_room() || !nexad.agents->take_ticks(key, ticks)) continue;
      write_result(nexad.folder_of(key), replica.task);
      nexad.agents->handed_in(key);
    }
    return nexad.agents
        ->take_heartbeat(node->id, heartbeat, base::sha256(core::to_hex(heartbeat.previous)), [] {})
        .has_value();
  }

  /// Follows the response to its heartbeat.
  void follow(SimulatedNexad& nexad) {
    std::map<core::ReplicaAttempt, Replica> assigned;
    for (const core::ReplicaAttempt& key :
         nexad.agents->replicas_of(nexad.cluster().find_node(name)->id)) {
      SimulatedTask task = nexad.task_of(key);
      auto held = replicas.extract(key);
      if (held && (ignores_nonces || held.mapped().task.binding == task.binding)) {
        assigned.insert(std::move(held));
        continue;
      }
      const auto length = static_cast<std::uint64_t>(task.run_time / core::seconds(1));
      ledger::PayWordChain words(base::sha256_of_parts, base::sha256(task.binding.nonce), length);
      assigned.emplace(key, Replica{std::move(task), {}, std::move(words)});
    }
    replicas = std::move(assigned);
  }
};

}  // namespace nexa::daemon::recovery
