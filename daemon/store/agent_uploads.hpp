#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/replica_attempt.hpp"
#include "core/result.hpp"
#include "io/crypto/ed25519.hpp"
#include "io/os/group_commit.hpp"
#include "io/os/workers.hpp"
#include "protocol/replica_task.hpp"
#include "validator/job_log.hpp"

namespace nexa::daemon {

/// Turns the complete uploads of agents into replica directories, in threads of its own.
class AgentUploads {
 public:
  struct Upload {
    core::ReplicaAttempt key;
    std::string file;
    core::Digest sha256;  ///< as the agent has signed it
    std::string folder;
    protocol::TaskLimits limits;
    validator::LogKey log_key{};
    io::PublicKey node_key;
  };

  /// `poller` must outlive the result. Errors: `io`.
  static core::Result<std::unique_ptr<AgentUploads>> open(io::Poller& poller,
                                                          const std::string& folder);

  /// Calls back once the directory is on disk. Errors: `conflict` for another digest, after which
  /// the file is deleted; `io` for a fault of this machine; any other for an invalid upload.
  void unpack(Upload upload, std::function<void(const core::Result<void>&)> done);

 private:
  AgentUploads() = default;

  std::unique_ptr<io::GroupCommit> places_;
  std::unique_ptr<io::Workers> workers_;
};

}  // namespace nexa::daemon
