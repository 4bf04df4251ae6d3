#include "protocol/file_mark.hpp"

#include <fmt/format.h>

#include <charconv>

#include "base/crypto/sha256.hpp"

namespace nexa::protocol {
namespace {

std::uint64_t start_of(std::string_view digest) {
  constexpr int hexadecimal = 16;
  const std::string_view digits = digest.substr(0, 2 * sizeof(std::uint64_t));
  std::uint64_t number = 0;
  std::from_chars(digits.begin(), digits.end(), number, hexadecimal);
  return number;
}

}  // namespace

FileMark mark_of(std::string_view path, std::uint64_t bytes, std::int64_t modified_ns,
                 std::string_view digest) {
  return {.name = start_of(core::to_hex(base::sha256(fmt::format("{} {}", bytes, path)))),
          .modified_ns = modified_ns,
          .content = start_of(digest)};
}

}  // namespace nexa::protocol
