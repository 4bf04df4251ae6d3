#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/bytes/digest.hpp"
#include "core/bytes/hex.hpp"

namespace nexa::base {

/// The bytes of an even number of hexadecimal digits, upper or lower case; nothing for any other
/// text.
std::optional<std::string> bytes_of_hex(std::string_view text);

inline constexpr std::size_t digest_digits = 64;

/// A digest of exactly 64 hexadecimal digits, upper or lower case; nothing for any other text.
std::optional<core::Digest> digest_of_hex(std::string_view text);

}  // namespace nexa::base
