#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/bytes/digest.hpp"
#include "core/time.hpp"

namespace nexa::daemon {

/// What a bearer token may do. Every scope includes `read`, and `admin` includes all.
enum class TokenScope : std::uint8_t { read, submit, node, admin };
inline constexpr std::array<std::string_view, 4> token_scope_names{"read", "submit", "node",
                                                                   "admin"};

struct TokenRecord {
  std::string user;
  TokenScope scope = TokenScope::read;
  core::Digest hash;  ///< SHA-256 of the secret, which is not kept
  std::string label;
  core::Time expires = core::never;
  std::string by;
  core::Time created{};
  bool revoked = false;
  /// A browser's cookie, which is no bearer token.
  bool is_session = false;
  std::string parent{};  ///< of a session: the ID of the token that it came from, and ends with
  bool is_suspended = false;  ///< by a restore, until `RestoreConfirmed`

  /// Whether it has ended so long ago that it is no longer listed.
  [[nodiscard]] bool is_forgotten(core::Time now) const {
    return expires < now - core::seconds(86'400) * (is_session ? 1 : 30);
  }
};

}  // namespace nexa::daemon
