#include "validator/compare/text_values.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace nexa::validator::compare {

namespace {

bool is_sign_character(char c) {
  return c == '+' || c == '-';
}

bool is_decimal_digit(char c) {
  return c >= '0' && c <= '9';
}

/// `0.57-104`: when an exponent has three digits, Fortran's E and D formats omit the letter.
std::optional<double> fortran_number_in(std::string_view word) {
  constexpr std::size_t exponent_size = 4;
  if (word.size() < exponent_size + 2) return std::nullopt;
  const std::string_view mantissa = word.substr(0, word.size() - exponent_size);
  const std::string_view exponent = word.substr(mantissa.size());
  if (!is_sign_character(exponent[0]) || exponent[1] == '0') return std::nullopt;
  // One digit before the point at most, and one after it at least: `10.5-200` is a range.
  const std::size_t point = mantissa.find('.');
  const std::size_t last_point = is_sign_character(mantissa[0]) ? 2 : 1;
  if (point > last_point || point + 1 == mantissa.size()) return std::nullopt;
  const auto number = number_in(std::string(mantissa) + 'e' + std::string(exponent));
  return number ? std::optional(as_real(*number)) : std::nullopt;
}

struct ComplexWord {
  std::optional<TextNumber> real;
  TextNumber imaginary;
};

std::optional<ComplexWord> complex_in(std::string_view word) {
  if (word.size() < 2 || (word.back() != 'i' && word.back() != 'j')) return std::nullopt;
  word.remove_suffix(1);
  if (const auto alone = number_in(word)) {
    // "Nani" is a word, not an imaginary NaN.
    const bool is_spelled = !is_decimal_digit(word[0]) && word[0] != '.';
    if (is_spelled && !is_sign_character(word[0])) return std::nullopt;
    return ComplexWord{std::nullopt, *alone};
  }
  // The sign between the parts is the first that belongs neither to the real part nor to its
  // exponent.
  std::size_t at = word.find_first_of("+-", 1);
  if (at != std::string_view::npos && (word[at - 1] == 'e' || word[at - 1] == 'E')) {
    at = word.find_first_of("+-", at + 1);
  }
  if (at == std::string_view::npos) return std::nullopt;
  // Older versions of numpy.savetxt write `1+-2j`.
  const auto imaginary = number_in(word.substr(word.substr(at, 2) == "+-" ? at + 1 : at));
  const auto real = number_in(word.substr(0, at));
  if (!real || !imaginary) return std::nullopt;
  return ComplexWord{as_real(*real), as_real(*imaginary)};
}

}  // namespace

std::string_view ValueScanner::with_point(std::string_view word) {
  if (mark_ == DecimalMark::point) return word;
  // A point groups thousands in such a text, so a word that has one is not read as a number.
  if (word.find('.') != std::string_view::npos) return {};
  pointed_ = word;
  std::replace(pointed_.begin(), pointed_.end(), ',', '.');
  return pointed_;
}

/// R and Octave put blanks between the sign and the imaginary part. This removes them.
std::optional<Token> ValueScanner::next_joined() {
  while (true) {
    const std::optional<Token> token =
        ahead_ ? std::exchange(ahead_, std::nullopt) : tokens_.next();
    if (!token) return std::nullopt;
    const bool is_word = token->kind == TokenKind::word;
    if (held_) {
      Token whole = *std::exchange(held_, std::nullopt);
      const bool continues = is_word && token->tabs == 0 && !is_sign_character(token->text[0]) &&
                             complex_in(with_point(held_text_ + std::string(token->text)));
      if (continues) {
        held_text_ += token->text;
      } else {
        ahead_ = token;
      }
      whole.text = held_text_;
      return whole;
    }
    if (!is_word || !is_sign_character(token->text.back())) return token;
    held_ = token;
    held_text_ = token->text;
  }
}

TextValue ValueScanner::read(const Token& token) {
  TextValue value{.token = token};
  if (token.kind != TokenKind::word) return value;
  const bool is_piece_of_long_word =
      token.text.size() >= TokenScanner::longest_word || (after_word_ && !token.after_blank);
  if (is_piece_of_long_word) return value;
  const std::string_view word = with_point(token.text);
  value.number = number_in(word);
  if (value.number) return value;
  if (const auto fortran = fortran_number_in(word)) {
    constexpr std::size_t point_digit_and_exponent = 6;
    value.number = *fortran;
    value.may_be_range = word.size() - word.find('.') == point_digit_and_exponent;
  } else if (const auto complex = complex_in(word); complex && complex->real) {
    value.number = complex->real;
    second_ = TextValue{.token = {.kind = TokenKind::word, .text = token.text},
                        .number = complex->imaginary,
                        .component = Component::imaginary_part};
  } else if (complex) {
    const bool is_part = after_real_ && token.tabs == 0 && is_sign_character(word[0]);
    value.number = is_part ? as_real(complex->imaginary) : complex->imaginary;
    value.component = is_part ? Component::imaginary_part : Component::imaginary;
  }
  return value;
}

std::optional<double> ValueScanner::track_comma(const TextValue& value) {
  const Token& token = value.token;
  const bool is_comma = token.text == "," && !token.after_blank;
  const bool touches = token.kind == TokenKind::word && !token.after_blank;
  const CommaState before = std::exchange(comma_state_, CommaState::none);
  if (is_comma) {
    comma_state_ = before == CommaState::whole      ? CommaState::comma
                   : before == CommaState::fraction ? CommaState::second_comma
                                                    : CommaState::listed;
    return std::nullopt;
  }
  if (touches && before != CommaState::none) {
    if (before == CommaState::comma && is_decimal_digit(token.text[0]) &&
        token.text.find('.') == std::string_view::npos) {
      comma_text_.append(".").append(token.text);
      comma_state_ = CommaState::fraction;
    }
    return std::nullopt;
  }
  std::optional<double> finished;
  if (before == CommaState::fraction || before == CommaState::second_comma) {
    if (const auto number = number_in(comma_text_)) finished = as_real(*number);
  }
  if (value.number && std::holds_alternative<std::int64_t>(*value.number)) {
    comma_text_ = token.text;
    comma_state_ = CommaState::whole;
  }
  return finished;
}

std::optional<TextValue> ValueScanner::next() {
  if (second_) return std::exchange(second_, std::nullopt);
  const std::optional<Token> token = next_joined();
  if (!token) return std::nullopt;
  TextValue value = read(*token);
  if (mark_ == DecimalMark::point) value.comma_number = track_comma(value);
  after_real_ = value.number && value.component == Component::real && !second_;
  after_word_ = token->kind == TokenKind::word;
  return value;
}

}  // namespace nexa::validator::compare
