#include "core/digest.hpp"

namespace nexa::core {
namespace {

constexpr char hex_digits[] = "0123456789abcdef";

}  // namespace

std::string to_hex(const Digest& digest) {
  std::string text;
  text.reserve(2 * digest.bytes.size());
  for (const std::uint8_t byte : digest.bytes) {
    text += hex_digits[byte >> 4];
    text += hex_digits[byte & 15];
  }
  return text;
}

std::string to_hex(std::uint64_t value) {
  std::string text(16, '0');
  for (auto digit = text.rbegin(); digit != text.rend(); ++digit, value >>= 4) {
    *digit = hex_digits[value & 15];
  }
  return text;
}

}  // namespace nexa::core
