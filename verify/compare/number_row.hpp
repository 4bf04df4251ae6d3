#pragma once

#include <charconv>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/text/characters.hpp"
#include "validator/compare/text_tokens.hpp"

namespace nexa::verify::compare {

/// A line of plain numbers between blanks, tabs and commas, as most large texts have. It is read
/// faster than by `ValueScanner`, which gets every line that could mean something else.
struct NumberRow {
  std::vector<validator::compare::TextNumber> numbers;
  std::vector<char> layout;  ///< its tabs and commas, and a digit for each number
  std::size_t size = 0;      ///< with its line feed

  /// False unless the text begins with a whole line of this kind.
  bool read(std::string_view text, bool allows_tabs) {
    numbers.clear();
    layout.clear();
    const char* const end = text.data() + text.size();
    for (const char* at = text.data(); at != nullptr && at != end;) {
      if (*at == '\n') {
        size = static_cast<std::size_t>(at + 1 - text.data());
        return true;
      }
      if (*at == ' ' || *at == '\r') {
        ++at;
      } else if (*at == ',' || (*at == '\t' && allows_tabs)) {
        layout.push_back(*at++);
      } else {
        at = read_number(at, end);
      }
    }
    return false;
  }

 private:
  /// Returns its end, or null.
  const char* read_number(const char* begin, const char* end) {
    constexpr std::ptrdiff_t longest = 64;
    const char* const digits = begin + (*begin == '-' ? 1 : 0);
    const char* point = digits;
    while (point != end && base::is_digit(*point)) ++point;
    if (point == end || point == digits || (*digits == '0' && point - digits > 1)) return nullptr;
    const auto parse = [&](auto value) {
      const auto [stop, status] = std::from_chars(begin, end, value);
      numbers.emplace_back(value);
      layout.push_back('0');
      const bool is_whole_word = stop != end && *stop != '-' && stop - begin < longest;
      return status == std::errc{} && is_whole_word ? stop : nullptr;
    };
    if (*point == '.') return parse(0.0);
    // The comma may be a decimal mark.
    return !layout.empty() && layout.back() == ',' ? nullptr : parse(std::int64_t{0});
  }
};

}  // namespace nexa::verify::compare
