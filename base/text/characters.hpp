#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

/// Kinds of characters of the formats that are read here, whatever the locale says.
namespace nexa::base {

constexpr bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

/// A blank, or a control character as the writers of traces leave them.
constexpr bool is_blank(char c) {
  return static_cast<unsigned char>(c) <= ' ';
}

inline constexpr std::size_t most_name_length = 64;

/// Letters, digits, `.`, `_` and `-`, starting with a letter or digit.
constexpr bool is_name(std::string_view value) {
  const auto alphanumeric = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  };
  const auto allowed = [&](char c) { return alphanumeric(c) || c == '.' || c == '_' || c == '-'; };
  return !value.empty() && value.size() <= most_name_length && alphanumeric(value.front()) &&
         std::all_of(value.begin(), value.end(), allowed);
}

}  // namespace nexa::base
