#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "worker/agent/agent_home.hpp"
#include "worker/fork_server.hpp"
#include "worker/sandbox_trial.hpp"

// What would cost more than a short replica if each one had its own. Any thread may use it.

namespace nexa::worker {

inline SandboxTrial trial_of(const AgentHome& home) {
  return SandboxTrial(home.path + "/trial");
}

/// Starts executors on the offered CPUs, and out of the owner's way.
class ExecutorStarter {
 public:
  /// What the executor prints goes to `executor.log` in its directory.
  core::Result<base::Subprocess> start(const std::string& program, const AgentHome& home,
                                       const AgentConfig& config, const std::string& directory);

 private:
  std::mutex mutex_;
  std::optional<ForkServer> forks_;       ///< executors inherit its scheduling
  std::pair<std::uint32_t, bool> terms_;  ///< its cores, and whether it is in the idle class
};

/// Connections to nexad that no replica uses now.
class SpareClients {
 public:
  core::Result<std::unique_ptr<protocol::ApiClient>> take(const AgentConfig& config,
                                                          const base::NoteSigner& key);
  /// `config` is the one that it was taken with.
  void give_back(const AgentConfig& config, std::unique_ptr<protocol::ApiClient> client);

 private:
  std::mutex mutex_;
  std::vector<std::pair<std::string, std::unique_ptr<protocol::ApiClient>>> spare_;
};

}  // namespace nexa::worker
