#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "core/result.hpp"

namespace nexa::base {

/// What a credential says, and the user whose process had it made.
struct Credential {
  std::uint32_t user = 0;
  std::string payload;
};

/// Lets a process prove to others, on other machines too, which user it runs as. May be used by
/// several threads.
class CredentialService {
 public:
  CredentialService() = default;
  CredentialService(const CredentialService&) = delete;
  CredentialService& operator=(const CredentialService&) = delete;
  virtual ~CredentialService() = default;

  /// One line of text that carries a short payload. Errors: `unreachable` where the service does
  /// not answer, which may pass; `unsupported`.
  virtual core::Result<std::string> encode(std::string_view payload) = 0;
  /// Errors: those of `encode`; `refused` for what is no credential, too old, or was read before.
  virtual core::Result<Credential> decode(const std::string& credential) = 0;
};

/// The credentials of MUNGE, which all machines of a Slurm cluster have a key for.
///
/// Its library is loaded when it is first used, and not linked: only clusters need it.
class Munge : public CredentialService {
 public:
  /// `socket` is where munged listens; empty: where it does by default.
  explicit Munge(std::string socket = {}) : socket_(std::move(socket)) {}

  core::Result<std::string> encode(std::string_view payload) override;
  core::Result<Credential> decode(const std::string& credential) override;

 private:
  std::string socket_;
};

}  // namespace nexa::base
