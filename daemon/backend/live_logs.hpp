#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "core/model/replica_attempt.hpp"
#include "core/result.hpp"
#include "core/time.hpp"
#include "protocol/printed_logs.hpp"

namespace nexa::daemon {

/// The latest output of replicas on other machines. A node sends it only while somebody follows the
/// replica. It is kept in memory, and is no part of a result.
class LiveLogs {
 public:
  /// Starts or renews the following. True if it starts. Errors: `limit_exceeded`.
  core::Result<bool> follow(const core::ReplicaAttempt& key, const std::string& user,
                            core::Time now);
  /// Nothing if nobody follows the replica.
  [[nodiscard]] std::optional<protocol::LogOffsets> wanted(const core::ReplicaAttempt& key,
                                                           core::Time now) const;
  /// The caller has checked that the sender runs the replica. Another `run` empties the log.
  void add(const core::ReplicaAttempt& key, const protocol::PrintedLogs& printed,
           std::uint64_t run = 0);
  /// Zero if it is not known.
  [[nodiscard]] std::uint64_t run_of(const core::ReplicaAttempt& key) const;
  /// As `isolation::read_log_part`, of a replica that is followed.
  [[nodiscard]] isolation::LogPart read(const core::ReplicaAttempt& key, std::size_t stream,
                                        std::uint64_t offset, std::size_t most_bytes) const;

 private:
  struct Followed {
    std::string user;
    core::Time until{};
    protocol::PrintedLogs kept;
    std::uint64_t run = 0;
  };
  std::map<core::ReplicaAttempt, Followed> followed_;
};

}  // namespace nexa::daemon
