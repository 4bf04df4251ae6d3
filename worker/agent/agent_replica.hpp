#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "base/os/subprocess.hpp"
#include "core/model/replica_attempt.hpp"
#include "ledger/proofs/payword.hpp"
#include "protocol/replica_task.hpp"
#include "protocol/signed_log.hpp"
#include "worker/agent/agent_home.hpp"

namespace nexa::worker {

/// What all replicas of a running agent share.
struct AgentContext {
  AgentHome home;
  base::NoteSigner key;
  std::string program;  ///< runs executors
  core::VirtualFault fault = core::VirtualFault::none;
  std::function<void(const std::string&)> log;  ///< called from any thread
  std::atomic<std::uint64_t> results = 0;       ///< uploaded
  std::atomic<std::uint64_t> failures = 0;      ///< likewise
  std::atomic<std::uint64_t> core_seconds = 0;
};

/// One replica on an agent, in a thread of its own: download, run, upload. Each step continues from
/// what its directory holds, so that it survives a restart of either side.
class AgentReplica {
 public:
  /// `tick` is the last one that nexad knows.
  AgentReplica(AgentContext& context, AgentConfig config, const core::ReplicaAttempt& key,
               std::uint64_t tick);
  AgentReplica(const AgentReplica&) = delete;
  AgentReplica& operator=(const AgentReplica&) = delete;
  /// Stops the executor, and leaves the directory.
  ~AgentReplica();

  void stop() { is_stopping_ = true; }
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  void acknowledge(std::uint64_t tick) { known_tick_ = tick; }
  /// Nothing before it has started.
  [[nodiscard]] std::optional<protocol::Ticks> ticks() const;

 private:
  using Json = nlohmann::ordered_json;

  core::Result<void> work();
  /// False if the replica is stopped meanwhile.
  [[nodiscard]] bool rest(int looks) const;
  /// Repeats a step while nexad cannot be reached.
  core::Result<void> persist(const std::function<core::Result<void>()>& step);
  core::Result<void> fetch_task();
  [[nodiscard]] core::Result<void> check_task() const;
  core::Result<void> fetch_input(std::size_t index);
  core::Result<void> execute();
  core::Result<base::Subprocess> start_executor();
  void wait_for(const base::Subprocess& executor) const;
  core::Result<void> pack();
  core::Result<void> upload();
  [[nodiscard]] bool has_result() const;
  [[nodiscard]] Json about() const;

  AgentContext& context_;
  const AgentConfig config_;
  const core::ReplicaAttempt key_;
  const std::string folder_;
  const std::string run_;  ///< the executor's directory
  std::unique_ptr<protocol::ApiClient> client_;
  protocol::ReplicaTask task_;
  validator::LogKey log_key_{};
  std::uint64_t uploaded_ = 0;
  protocol::LogEvents events_;

  mutable std::mutex mutex_;  ///< of the next three
  std::optional<ledger::PayWordChain> words_;
  std::optional<core::Time> started_;
  std::optional<core::Time> ended_;
  std::atomic<std::uint64_t> known_tick_;
  std::atomic<bool> is_stopping_ = false;
  std::atomic<bool> has_ended_ = false;
  std::thread thread_;
};

}  // namespace nexa::worker
