#include "daemon/store/checked_file.hpp"

#include <algorithm>
#include <utility>

#include "base/crypto/sha256.hpp"
#include "base/os/storage.hpp"
#include "core/bytes/hex.hpp"

namespace nexa::daemon {
namespace {

constexpr std::string_view checked_format = "nexa.checked/1 ";
constexpr std::size_t checked_line_bytes = checked_format.size() + 64 + 1;

}  // namespace

std::string checked_text(std::string_view bytes) {
  return (std::string(checked_format) + core::to_hex(base::sha256(bytes)) + '\n').append(bytes);
}

core::Result<std::string> parse_checked_text(std::string_view text, const std::string& path) {
  const std::string_view bytes = text.substr(std::min(checked_line_bytes, text.size()));
  const std::string expected = checked_text(bytes);
  if (text == expected) return std::string(bytes);
  // Either half of the first line shows that the file had one.
  const std::string_view format = text.substr(0, checked_format.size());
  const bool has_checksum = text.substr(format.size()) == expected.substr(checked_format.size());
  if (!checked_format.starts_with(format) && !has_checksum) return std::string(text);
  return damage_in(path, "the checksum does not match");
}

core::Result<std::string> read_checked_file(const std::string& path, std::size_t most_bytes) {
  const auto text = base::read_all(base::posix_storage(), path, most_bytes + checked_line_bytes);
  return text ? parse_checked_text(*text, path) : text;
}

core::Error damage_in(const std::string& file, std::string message, std::string hint) {
  return core::make_error(core::ErrorCode::corrupt, std::move(message), std::move(hint),
                          {.file = file, .line = 0, .column = 0});
}

}  // namespace nexa::daemon
