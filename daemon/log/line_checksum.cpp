#include "daemon/log/line_checksum.hpp"

#include <string_view>

#include "base/crypto/sha256.hpp"
#include "core/bytes/hex.hpp"

namespace nexa::daemon {
namespace {

constexpr std::string_view sum_member = ",\"sum\":\"";
constexpr std::size_t sum_digits = 16;

std::string end_of_line(std::string_view front, std::uint64_t number) {
  const core::Digest digest = base::sha256(std::to_string(number).append(front));
  return std::string(sum_member) + core::to_hex(digest).substr(0, sum_digits) + "\"}";
}

}  // namespace

std::string with_line_checksum(std::string line, std::uint64_t number) {
  line.resize(line.rfind('}'));
  line += end_of_line(line, number) + '\n';
  return line;
}

LineChecksum take_line_checksum(std::string& line, std::uint64_t number) {
  constexpr std::size_t length = sum_member.size() + sum_digits + 2;
  if (line.size() <= length) return LineChecksum::none;
  const std::string_view front = std::string_view(line).substr(0, line.size() - length);
  const std::string_view end = std::string_view(line).substr(front.size());
  if (!end.starts_with(sum_member)) return LineChecksum::none;
  if (end != end_of_line(front, number)) return LineChecksum::wrong;
  line.replace(front.size(), length, "}");
  return LineChecksum::right;
}

}  // namespace nexa::daemon
