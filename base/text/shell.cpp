#include "base/text/shell.hpp"

#include <algorithm>

#include "base/text/characters.hpp"

namespace nexa::base {

std::string single_quoted(std::string_view text) {
  std::string quoted = "'";
  for (const char c : text) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + '\'';
}

std::string shell_word(std::string_view text) {
  const auto is_literal = [](char c) {
    return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
           std::string_view("+,-./:@_").find(c) != std::string_view::npos;
  };
  const bool is_plain = !text.empty() && std::ranges::all_of(text, is_literal);
  return is_plain ? std::string(text) : single_quoted(text);
}

}  // namespace nexa::base
