#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "validator/compare/text_tokens.hpp"

namespace nexa::validator::compare {

/// Which part of a complex number a value is.
enum class Component : std::uint8_t {
  real,            ///< also everything that is not a number
  imaginary,       ///< stands alone, as in `2j`
  imaginary_part,  ///< belongs to the real number before it
};

/// A token and the number that it spells, if any.
struct TextValue {
  Token token;
  std::optional<TextNumber> number{};
  Component component = Component::real;
  /// The word is a Fortran number without `E`, but could as well be a range, like `0.5-100`.
  bool may_be_range = false;
  /// Set on the token after two integers that are joined by a comma and are not part of a longer
  /// list: their value if that comma is a decimal mark.
  std::optional<double> comma_number{};
};

/// Reads the numbers of a text that comes in pieces. A complex number (`1+2j`, `1+ 2i`, `1 + 2i`)
/// gives two values, the real part first. Memory is constant, and the values do not depend on
/// where the pieces end.
class ValueScanner {
 public:
  explicit ValueScanner(DecimalMark mark = DecimalMark::point) : mark_(mark), tokens_(mark) {}

  /// As `TokenScanner::feed`.
  void feed(std::string_view piece) { tokens_.feed(piece); }
  /// The next value, or nothing if the next piece is needed.
  std::optional<TextValue> next();
  /// The line of the last value, from 1.
  [[nodiscard]] std::uint64_t line() const { return tokens_.line(); }

  /// As those of `TokenScanner`, for a text with decimal points.
  [[nodiscard]] std::string_view next_lines() const {
    return mark_ == DecimalMark::point && !ahead_ ? tokens_.next_lines() : std::string_view();
  }
  void skip_line(std::size_t size) { tokens_.skip_line(size); }

 private:
  /// How much of `integer,digits` the last tokens were. `listed` is a list with more commas.
  enum class CommaState : std::uint8_t { none, whole, comma, fraction, second_comma, listed };

  std::optional<Token> next_joined();
  TextValue read(const Token& token);
  std::string_view with_point(std::string_view word);
  std::optional<double> track_comma(const TextValue& value);

  DecimalMark mark_;
  TokenScanner tokens_;
  std::optional<Token> held_;  ///< ends in a sign, so an imaginary part may follow
  std::string held_text_;
  std::optional<Token> ahead_;       ///< followed `held_` and did not belong to it
  std::optional<TextValue> second_;  ///< the imaginary part of the last word
  bool after_real_ = false;
  bool after_word_ = false;
  std::string pointed_;  ///< the last word with its decimal commas replaced
  CommaState comma_state_ = CommaState::none;
  std::string comma_text_;
};

}  // namespace nexa::validator::compare
