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
#include "worker/agent/agent_disk.hpp"
#include "worker/agent/agent_home.hpp"
#include "worker/agent/agent_resources.hpp"
#include "worker/agent/input_cache.hpp"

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
  std::atomic<std::uint64_t> returns = 0;  ///< replicas that were given back
  /// Of an upload. It shrinks if a proxy limits the size of requests.
  std::atomic<std::uint64_t> piece_bytes = std::uint64_t{8} << 20;
  AgentDisk disk{};
  InputCache inputs{};
  ExecutorStarter executors{};
  SpareClients clients{};
};

/// One replica on an agent, in a thread of its own: download, run, upload. Each step continues from
/// what its directory holds, so that it survives a restart of either side.
class AgentReplica {
 public:
  /// `tick` is the last one that nexad knows. `nonce` is empty from a nexad up to 0.2.0, which
  /// takes no replica back.
  AgentReplica(AgentContext& context, AgentConfig config, const core::ReplicaAttempt& key,
               std::uint64_t tick, std::string nonce);
  AgentReplica(const AgentReplica&) = delete;
  AgentReplica& operator=(const AgentReplica&) = delete;
  /// Stops the executor, and leaves the directory.
  ~AgentReplica();

  void stop() { is_stopping_ = true; }
  /// The owner uses the machine. With `vacates`, the replica is given back unless it has ended.
  void make_way(bool vacates);
  /// Sets `printed` and `run`, once it has started.
  void add_printed(protocol::HeldReplica& held, const protocol::LogOffsets& from,
                   std::size_t most_bytes) const;
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  void acknowledge(std::uint64_t tick) { known_tick_ = tick; }
  [[nodiscard]] const std::string& nonce() const { return nonce_; }
  /// Why it is given back; empty: it is not.
  [[nodiscard]] std::string returned() const { return has_ended_ ? returned_ : std::string(); }
  /// Nothing before it has started.
  [[nodiscard]] std::optional<protocol::Ticks> ticks() const;

 private:
  using Json = nlohmann::ordered_json;

  void run();
  core::Result<void> connect(const AgentConfig& config);
  core::Result<void> work();
  core::Result<void> remove_files_of_lost_replica();
  core::Result<void> check_room(std::uint64_t bytes, const std::string& what) const;
  /// False if the replica is stopped meanwhile.
  [[nodiscard]] bool rest(int looks) const;
  /// Repeats a step while nexad cannot be reached.
  core::Result<void> persist(const std::function<core::Result<void>()>& step);
  core::Result<void> fetch_task();
  [[nodiscard]] core::Result<void> check_task() const;
  core::Result<void> fetch_input(std::size_t index);
  core::Result<void> download_input(std::size_t index);
  core::Result<void> execute();
  core::Result<base::Subprocess> start_executor();
  void wait_for(const base::Subprocess& executor) const;
  core::Result<void> pack();
  core::Result<void> upload();
  bool shrink_pieces(std::uint64_t refused_bytes);
  [[nodiscard]] bool has_result() const;
  [[nodiscard]] Json about() const;

  AgentContext& context_;
  const AgentConfig config_;
  const core::ReplicaAttempt key_;
  const std::string nonce_;
  const std::string folder_;
  const std::string run_;  ///< the executor's directory
  std::unique_ptr<protocol::ApiClient> client_;
  AgentConfig connected_with_;
  protocol::ReplicaTask task_;
  validator::LogKey log_key_{};
  std::uint64_t uploaded_ = 0;
  std::uint64_t unchecked_bytes_ = 0;  ///< downloaded since the last `check_room`
  protocol::LogEvents events_;
  std::string returned_;  ///< set before `has_ended_`

  mutable std::mutex mutex_;  ///< of the next three
  std::optional<ledger::PayWordChain> words_;
  std::optional<core::Time> started_;
  std::uint64_t earlier_ticks_ = 0;  ///< of runs that were interrupted
  std::optional<core::Time> ended_;
  std::atomic<std::uint64_t> known_tick_;
  std::atomic<bool> is_stopping_ = false;
  std::atomic<bool> was_slowed_ = false;  ///< by the owner's own work
  std::atomic<bool> is_vacated_ = false;
  std::atomic<bool> has_ended_ = false;
  std::thread thread_;
};

}  // namespace nexa::worker
