#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/crypto/ed25519.hpp"
#include "base/os/group_commit.hpp"
#include "base/os/workers.hpp"
#include "core/model/replica_attempt.hpp"
#include "core/result.hpp"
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
    base::PublicKey node_key;
  };

  /// `poller` must outlive the result. Errors: `io`.
  static core::Result<std::unique_ptr<AgentUploads>> open(base::Poller& poller,
                                                          const std::string& folder);

  /// Calls back once the directory is on disk. Errors: `conflict` for another digest, after which
  /// the file is deleted; `io` for a fault of this machine; any other for an invalid upload.
  void unpack(Upload upload, std::function<void(const core::Result<void>&)> done);

 private:
  AgentUploads() = default;

  std::unique_ptr<base::GroupCommit> places_;
  std::unique_ptr<base::Workers> workers_;
};

}  // namespace nexa::daemon
