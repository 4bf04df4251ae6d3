#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "worker/agent/agent_home.hpp"

namespace nexa::worker {

/// Deletes the cached inputs of purged jobs. nexad does not know what an agent has cached, and an
/// agent may be offline during a purge. So the agent asks about all its jobs, a part with each
/// heartbeat: after its start, after each purge in the cluster, and hourly for expired records.
class PurgeWatch {
 public:
  /// The jobs for the next heartbeat.
  [[nodiscard]] std::vector<std::uint32_t> questions() const;
  /// Takes the response to that heartbeat.
  void follow(const AgentHome& home, std::uint64_t purges,
              const std::vector<std::uint32_t>& purged);

 private:
  std::vector<std::uint32_t> unasked_;
  std::optional<std::uint64_t> purges_;  ///< nexad's count when `unasked_` was listed
  std::chrono::steady_clock::time_point listed_;
};

}  // namespace nexa::worker
