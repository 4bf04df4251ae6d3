#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

namespace nexa::validator::compare {

enum class TokenKind : std::uint8_t {
  word,       ///< a number or anything else that stands between separators and blanks
  separator,  ///< one of `, ; : = ( ) [ ] { } < > | " '`
  line_end,   ///< also where the last line ends without one
  end,        ///< of the text
};

struct Token {
  TokenKind kind = TokenKind::end;
  std::string_view text;     ///< valid until the scanner is used again
  bool after_blank = false;  ///< blanks or tabs separate it from the token before it
  std::uint64_t tabs = 0;    ///< how many of those are tabs, which delimit cells
};

/// What stands between the whole part of a number and its fraction.
enum class DecimalMark : std::uint8_t {
  point,
  comma,  ///< the comma is then part of words, not a separator
};

/// Cuts a text that comes in pieces into tokens. Blanks, tabs, carriage returns and form feeds
/// separate words and are not tokens themselves. Words longer than `longest_word` come in
/// pieces of that length. The tokens do not depend on the pieces of the text.
class TokenScanner {
 public:
  static constexpr std::size_t longest_word = 4096;

  explicit TokenScanner(DecimalMark mark = DecimalMark::point) : mark_(mark) {}

  /// The next piece, once `next` has returned nothing; an empty one is the end of the text. It must
  /// stay unchanged until it has been used up.
  void feed(std::string_view piece);
  /// The next token, or nothing where the next piece is needed. `end` comes again and again.
  std::optional<Token> next();
  /// The line of the last token, from 1.
  [[nodiscard]] std::uint64_t line() const { return line_; }

  /// What is left of the piece, if the last token was a line feed. Empty otherwise.
  [[nodiscard]] std::string_view next_lines() const {
    return count_line_ ? rest_ : std::string_view();
  }
  /// Passes over the first of those lines, which has `size` bytes with its line feed.
  void skip_line(std::size_t size) {
    rest_.remove_prefix(size);
    ++line_;
  }

 private:
  std::optional<Token> word();
  Token token(TokenKind kind, std::string_view text);

  DecimalMark mark_;
  bool after_blank_ = false;  ///< of the next token, as is `tabs_`
  std::uint64_t tabs_ = 0;
  std::string_view rest_;  ///< of the piece
  bool at_end_ = false;
  bool line_is_open_ = false;  ///< the line has characters
  bool count_line_ = false;    ///< the next token stands in the next line
  std::uint64_t line_ = 1;
  std::string carried_;  ///< the beginning of a word that goes on in the next piece
  bool carried_is_out_ = false;
};

/// Numbers the cells of a line from 1: by commas, semicolons and tabs, or before those by words.
class ColumnCounter {
 public:
  static constexpr std::size_t widest_table = 32;

  void advance(const Token& token) {
    delimiters_ += token.tabs + (token.text == "," || token.text == ";" ? 1 : 0);
    words_ += token.kind == TokenKind::word ? 1 : 0;
    if (token.kind == TokenKind::line_end) *this = {};
  }
  [[nodiscard]] std::uint64_t column() const { return delimiters_ > 0 ? delimiters_ + 1 : words_; }

 private:
  std::uint64_t delimiters_ = 0;
  std::uint64_t words_ = 0;
};

using TextNumber = std::variant<std::int64_t, double>;

/// The nearest binary64.
double as_real(const TextNumber& number);

/// A word as a number: an integer of 64 bits, or binary64 for all other decimal numbers, of which
/// `1.5`, `.5`, `1e-3`, Fortran's `1.5D+3`, `inf`, `Infinity` and `nan` are understood. Nothing for
/// other words, and for numbers beyond the range of their type: those are compared as text.
std::optional<TextNumber> number_in(std::string_view word);

}  // namespace nexa::validator::compare
