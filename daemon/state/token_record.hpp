#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/digest.hpp"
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
};

}  // namespace nexa::daemon
