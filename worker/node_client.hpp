#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/crypto/munge.hpp"
#include "core/model/replica_attempt.hpp"
#include "core/result.hpp"
#include "protocol/node_link.hpp"
#include "protocol/node_stream.hpp"
#include "protocol/printed_logs.hpp"
#include "protocol/replica_task.hpp"

namespace nexa::worker {

/// A node's connection to nexad. After an error it is of no more use.
///
/// Errors of all calls: `unreachable` where it is worth to try again; what nexad says.
class NodeClient {
 public:
  /// Connects to `host:port`, and proves who calls. Errors: also those of `introduce_node`.
  static core::Result<NodeClient> connect(const std::string& address,
                                          const protocol::NodeIdentity& node,
                                          base::CredentialService& credentials,
                                          const std::string& fingerprint = {});

  /// The task of a replica, with its inputs as new files of an empty folder. Errors: also `io`.
  core::Result<protocol::ReplicaTask> fetch_task(const core::ReplicaAttempt& replica,
                                                 const std::string& inputs);

  struct HandIn {
    core::ReplicaAttempt replica;
    std::string folder;
  };
  /// Hands in results, `most_handed_in` at most. After a success nexad has them on its disk, or
  /// wants them no more. Errors: also `io`.
  core::Result<void> hand_in(const std::vector<HandIn>& results);

  /// Sends what nexad wants of the logs in a running replica's directory. Returns when to offer
  /// them again. Errors: also `unsupported` from a nexad up to 0.2.0.
  core::Result<core::Duration> offer_logs(const core::ReplicaAttempt& replica,
                                          const std::string& directory);

  /// For the requests about checks.
  protocol::NodeStream& stream() { return stream_; }

 private:
  explicit NodeClient(protocol::NodeStream stream) : stream_(std::move(stream)) {}
  core::Error reason_of(const core::Error& error);

  protocol::NodeStream stream_;
};

}  // namespace nexa::worker
