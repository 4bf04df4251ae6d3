#pragma once

#include <cstdint>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "protocol/replica_task.hpp"
#include "worker/agent/agent_home.hpp"

namespace nexa::worker {

/// The inputs that an agent has downloaded, as hard links by digest. The caller checks each file's
/// digest, also after `link_to`. Any thread may use it.
class InputCache {
 public:
  /// Lets one replica at a time fetch an input, so that the others find it here.
  [[nodiscard]] bool try_lock(const protocol::TaskInput& input);
  void unlock(const protocol::TaskInput& input);

  /// Puts the cached file at `input.path`. False if there is none.
  static bool link_to(const AgentHome& home, const protocol::TaskInput& input);
  /// Adds the file at `input.path`, or replaces the one with its digest.
  static void keep(const AgentHome& home, const protocol::TaskInput& input);
  /// Records the last job that has used the input.
  static void note_use(const AgentHome& home, const protocol::TaskInput& input, std::uint32_t job);
  /// Those jobs, each once. Zero stands for an unknown one.
  static std::vector<std::uint32_t> jobs(const AgentHome& home);
  static void drop_inputs_of(const AgentHome& home, const std::vector<std::uint32_t>& jobs);
  /// Deletes files that no replica uses, the least recently used first, until at most `bytes` of
  /// them are left. Returns what is left.
  static std::uint64_t trim(const AgentHome& home, std::uint64_t bytes);

 private:
  std::mutex mutex_;
  std::set<core::Digest> locked_;
};

}  // namespace nexa::worker
