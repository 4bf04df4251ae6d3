#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/crypto/ed25519.hpp"
#include "base/text/hex.hpp"
#include "tests/base/vectors.hpp"

namespace nexa::verify::testing {

/// All that stands behind `label` on its line of values.txt.
inline std::string vector_value(const std::string& label) {
  std::string text;
  for (const std::string& word : base::testing::vector_values(label))
    text += (text.empty() ? "" : " ") + word;
  return text;
}

/// So many bytes from their hexadecimal digits.
template <std::size_t Count>
std::array<std::uint8_t, Count> array_of_hex(std::string_view text) {
  std::array<std::uint8_t, Count> array{};
  const auto bytes = base::bytes_of_hex(text);
  EXPECT_TRUE(bytes && bytes->size() == Count) << text;
  if (bytes && bytes->size() == Count) std::copy(bytes->begin(), bytes->end(), array.begin());
  return array;
}

inline base::SigningKey node_key() {
  return base::testing::signing_key(base::testing::node_seed);
}
inline base::SigningKey coordinator_key() {
  return base::testing::signing_key(base::testing::coordinator_seed);
}
inline base::SigningKey witness_key() {
  return base::testing::signing_key(base::testing::witness_seed);
}

}  // namespace nexa::verify::testing
