#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/bytes/digest.hpp"
#include "core/result.hpp"
#include "validator/job_log.hpp"

namespace nexa::base {

/// To be called at the start of a program that holds private keys: no core dump of this process
/// (RLIMIT_CORE 0), and no other process of the user may read its memory (PR_SET_DUMPABLE 0).
/// Returns a sentence for each measure that failed, which a program prints as a warning: a key that
/// is a little less safe is better than a service that does not start.
std::vector<std::string> protect_secrets();

/// The first key of a job's log, from the secret that a node shares with the coordinator: subkey
/// `job` of `master` in the context `nexalog1` of libsodium's crypto_kdf (BLAKE2b). The caller
/// wipes both keys.
validator::LogKey job_log_key(std::span<const std::uint8_t, 32> master, std::uint64_t job);

/// 32 bytes from the system's random number generator.
core::Digest random_digest();

/// Encrypts and authenticates a text with libsodium's secretbox. The result is base64.
std::string seal(const core::Digest& key, std::string_view text);
/// Nothing for another key, or for anything that `seal` has not written.
std::optional<std::string> unseal(const core::Digest& key, std::string_view sealed);

/// Replaces a file atomically with one that only its owner can read. Errors: `io`, `not_found`.
core::Result<void> write_private_file(const std::string& path, std::string_view bytes);

}  // namespace nexa::base
