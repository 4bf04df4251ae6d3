#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/crypto/ed25519.hpp"
#include "core/model/replica_attempt.hpp"
#include "core/result.hpp"
#include "validator/job_log.hpp"

// The job log of a replica on an agent: a DSSE envelope around entries that are chained as in
// `validator/job_log.hpp`. Its last entries are the digests of the replica's stdout and stderr.

namespace nexa::protocol {

using LogEvents = std::vector<std::pair<core::Time, std::string>>;

/// Writes `job_log_file` into the directory of a replica that has ended. Errors: `io`.
core::Result<void> write_signed_log(const std::string& folder, const core::ReplicaAttempt& replica,
                                    LogEvents events, const validator::LogKey& first_key,
                                    const base::SigningKey& key);

/// Errors: `corrupt`, with what is wrong.
core::Result<void> verify_signed_log(const std::string& folder, const core::ReplicaAttempt& replica,
                                     const validator::LogKey& first_key,
                                     const base::PublicKey& key);

}  // namespace nexa::protocol
