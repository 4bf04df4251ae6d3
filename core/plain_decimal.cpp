#include "core/plain_decimal.hpp"

#include <cstddef>

namespace nexa::core {
namespace {

std::string_view take_digits(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

bool take_character(std::string_view& text, char wanted) {
  if (!text.starts_with(wanted)) return false;
  text.remove_prefix(1);
  return true;
}

}  // namespace

std::string plain_decimal(std::string_view text) {
  constexpr std::size_t most_exponent_digits = 3;
  std::string_view rest = text;
  const bool negative = take_character(rest, '-');
  const std::string_view whole = take_digits(rest);
  const std::string_view fraction = take_character(rest, '.') ? take_digits(rest) : "";
  std::string digits = std::string(whole).append(fraction);
  if (digits.empty() || (whole.size() > 1 && whole[0] == '0')) return std::string(text);
  std::size_t point = whole.size();
  if (take_character(rest, 'e') || take_character(rest, 'E')) {
    const bool leftwards = !take_character(rest, '+') && take_character(rest, '-');
    const std::string_view exponent = take_digits(rest);
    if (exponent.empty() || exponent.size() > most_exponent_digits) return std::string(text);
    std::size_t places = 0;
    for (const char c : exponent) places = places * 10 + static_cast<std::size_t>(c - '0');
    digits.insert(leftwards ? 0 : digits.size(), places, '0');
    if (!leftwards) point += places;
  }
  if (!rest.empty()) return std::string(text);
  std::string plain = digits.insert(point, 1, '.');
  plain.erase(0, plain.find_first_not_of('0'));
  if (plain.starts_with('.')) plain.insert(0, 1, '0');
  plain.erase(plain.find_last_not_of('0') + 1);
  if (plain.ends_with('.')) plain.pop_back();
  return negative ? '-' + plain : plain;
}

}  // namespace nexa::core
