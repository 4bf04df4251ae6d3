#include "base/text/plain_text.hpp"

#include <algorithm>
#include <charconv>

#include "base/text/source.hpp"

namespace nexa::base {
namespace {

/// U+2028 to U+202E and U+2066 to U+2069: line separators, and embeddings, overrides and isolates.
bool changes_layout(std::string_view character) {
  if (character.size() != 3) return false;
  const auto last = static_cast<unsigned char>(character.back());
  return (character.starts_with("\xe2\x80") && last >= 0xa8 && last <= 0xae) ||
         (character.starts_with("\xe2\x81") && last >= 0xa6 && last <= 0xa9);
}

/// Moves the first character of `text` to `plain`, or a `?` in its place.
void move_character(std::string_view& text, std::string& plain) {
  const std::size_t length = utf8_length(text);
  const std::string_view character = text.substr(0, std::max<std::size_t>(length, 1));
  const bool is_plain =
      length > 0 && character != "\t" && !is_control(character) && !changes_layout(character);
  plain += is_plain ? character : "?";
  text.remove_prefix(character.size());
}

/// The length of the colour code at the front of `text`, such as `ESC[1;31m`; 0 if there is none.
std::size_t colour_code_length(std::string_view text) {
  if (!text.starts_with("\033[")) return 0;
  const std::size_t end = text.find_first_not_of("0123456789;", 2);
  return end != std::string_view::npos && text[end] == 'm' ? end + 1 : 0;
}

}  // namespace

std::string plain_line(std::string_view text) {
  std::string plain;
  while (!text.empty()) move_character(text, plain);
  return plain;
}

std::string plain_lines(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    if (const std::size_t length = colour_code_length(text); length > 0) {
      text.remove_prefix(length);
    } else if (text[0] == '\n' || text[0] == '\t' || text[0] == '\r') {
      plain += text[0] == '\r' && !text.starts_with("\r\n") ? '\n' : text[0];
      text.remove_prefix(1);
    } else {
      move_character(text, plain);
    }
  }
  return plain;
}

std::string plain_cell(std::string_view text) {
  std::string plain = plain_line(text);
  // Readers may strip blanks and quotes before they look for a formula.
  const std::size_t first = plain.find_first_not_of(" \"");
  if (first == std::string::npos || plain == "-") return plain;
  const bool is_signed = plain[first] == '+' || plain[first] == '-';
  if (!is_signed && plain[first] != '=' && plain[first] != '@') return plain;
  double number = 0;
  const char* const end = plain.data() + plain.size();
  const auto read = std::from_chars(plain.data() + first + 1, end, number);
  return is_signed && read.ec == std::errc{} && read.ptr == end ? plain : '\'' + plain;
}

}  // namespace nexa::base
