#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "core/bytes/bytes.hpp"

namespace nexa::core {

inline constexpr std::string_view hex_digits = "0123456789abcdef";

/// The two lower-case hexadecimal digits of each byte.
inline constexpr auto hex_pairs = [] {
  std::array<std::array<char, 2>, 256> pairs{};
  for (std::size_t i = 0; i < pairs.size(); ++i) {
    pairs.at(i) = {hex_digits[i >> 4], hex_digits[i & 15]};
  }
  return pairs;
}();

inline void append_hex(std::string& text, std::uint8_t byte) {
  text.append(hex_pairs[byte].data(), 2);
}

/// Two lower-case hexadecimal digits per byte.
inline std::string to_hex(Bytes bytes) {
  std::string text;
  text.reserve(2 * bytes.size());
  for (const std::uint8_t byte : bytes) append_hex(text, byte);
  return text;
}

}  // namespace nexa::core
