#pragma once

#include <string>

#include "base/crypto/sha256.hpp"
#include "core/bytes/digest.hpp"

namespace nexa::formats::job {

/// What nexad's records and a job's contract have in place of the value of a variable:
/// `sha256:` and the SHA-256 of `SALT NAME=VALUE`, with the salt in hexadecimal. Without the salt,
/// even a short value cannot be guessed from it.
inline std::string variable_digest(const core::Digest& salt, const std::string& name,
                                   const std::string& value) {
  return "sha256:" + core::to_hex(base::sha256(core::to_hex(salt) + ' ' + name + '=' + value));
}

}  // namespace nexa::formats::job
