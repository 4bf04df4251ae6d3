#include "core/bytes/digest.hpp"

#include "core/bytes/hex.hpp"

namespace nexa::core {

std::string to_hex(const Digest& digest) {
  return to_hex(Bytes(digest.bytes));
}

std::string to_hex(std::uint64_t value) {
  std::string text(16, '0');
  for (auto digit = text.rbegin(); digit != text.rend(); ++digit, value >>= 4) {
    *digit = hex_digits[value & 15];
  }
  return text;
}

}  // namespace nexa::core
