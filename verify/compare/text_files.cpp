#include <algorithm>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "validator/compare/text_values.hpp"
#include "verify/compare/number_row.hpp"
#include "verify/compare/plain_files.hpp"
#include "verify/compare/read_ahead.hpp"

namespace nexa::verify::compare {

namespace {

using core::Result;
using validator::compare::Agreement;
using validator::compare::as_real;
using validator::compare::Component;
using validator::compare::DecimalMark;
using validator::compare::deviation;
using validator::compare::NumberComparison;
using validator::compare::NumberPair;
using validator::compare::TextNumber;
using validator::compare::TextValue;
using validator::compare::Token;
using validator::compare::TokenKind;
using validator::compare::Tolerance;
using validator::compare::ValueScanner;

/// The values of a file.
class FileValues {
 public:
  FileValues(ResultFile file, DecimalMark mark) : source_(std::move(file)), scanner_(mark) {}

  Result<TextValue> next() {
    while (true) {
      if (const auto value = scanner_.next()) return *value;
      const auto piece = source_.next();
      if (!piece) return piece.error();
      scanner_.feed({reinterpret_cast<const char*>(piece->data()), piece->size()});
    }
  }
  [[nodiscard]] std::uint64_t line() const { return scanner_.line(); }
  ValueScanner& scanner() { return scanner_; }

 private:
  ReadAhead source_;
  ValueScanner scanner_;
};

/// Numbers are handed over by the thousand, and where they stand is remembered as long as one of
/// them may be the first or the worst.
class NumberBatches {
 public:
  explicit NumberBatches(const Tolerance& tolerance) : tolerance_(tolerance), numbers_(tolerance) {}

  void use(const Tolerance& tolerance) {
    if (tolerance == tolerance_) return;
    flush();
    tolerance_ = tolerance;
  }

  void add(const TextNumber& a, const TextNumber& b, std::uint64_t line) {
    if (std::holds_alternative<std::int64_t>(a) && std::holds_alternative<std::int64_t>(b)) {
      if (!reals_a_.empty()) flush();
      integers_a_.push_back(std::get<std::int64_t>(a));
      integers_b_.push_back(std::get<std::int64_t>(b));
    } else {
      if (!integers_a_.empty()) flush();
      reals_a_.push_back(as_real(a));
      reals_b_.push_back(as_real(b));
    }
    lines_.push_back(line);
    if (lines_.size() == 1024) flush();
  }

  void flush() {
    const std::uint64_t before = numbers_.progress().count;
    // Integers are IDs, indices and counts. They have no rounding error that grows with them.
    numbers_.set_tolerance({.atol = tolerance_.atol});
    numbers_.add(std::span<const std::int64_t>(integers_a_),
                 std::span<const std::int64_t>(integers_b_));
    numbers_.set_tolerance(tolerance_);
    numbers_.add(std::span<const double>(reals_a_), std::span<const double>(reals_b_));
    const auto remember = [&](const std::optional<NumberPair>& pair, std::uint64_t& line) {
      if (pair && pair->index >= before) line = lines_[pair->index - before];
    };
    remember(numbers_.progress().first_mismatch, first_line_);
    remember(numbers_.progress().largest, largest_line_);
    for (auto* integers : {&integers_a_, &integers_b_}) integers->clear();
    for (auto* reals : {&reals_a_, &reals_b_}) reals->clear();
    lines_.clear();
  }

  [[nodiscard]] const NumberComparison& numbers() const { return numbers_; }
  /// The line of the first mismatch or of the largest deviation, which are all that is asked for.
  [[nodiscard]] std::uint64_t line_of(std::uint64_t index) const {
    const auto& first = numbers_.progress().first_mismatch;
    return first && first->index == index ? first_line_ : largest_line_;
  }

 private:
  Tolerance tolerance_;
  NumberComparison numbers_;
  std::vector<std::int64_t> integers_a_, integers_b_;
  std::vector<double> reals_a_, reals_b_;
  std::vector<std::uint64_t> lines_;
  std::uint64_t first_line_ = 0;
  std::uint64_t largest_line_ = 0;
};

std::string token_text(const Token& token) {
  if (token.kind == TokenKind::end) return "the end of the text";
  if (token.kind == TokenKind::line_end) return "the end of the line";
  return shown(token.text);
}

/// How many digits a number has before its point or exponent, and whether zeros pad them.
std::pair<std::size_t, bool> whole_digits(std::string_view word) {
  if (word[0] == '+' || word[0] == '-') word.remove_prefix(1);
  std::size_t count = 0;
  while (count < word.size() && word[count] >= '0' && word[count] <= '9') ++count;
  return {count, count > 1 && word[0] == '0'};
}

/// `007` is not the ID `7`, and `005` is not the fraction `5`.
bool padding_differs(std::string_view a, std::string_view b) {
  const auto [digits_a, padded_a] = whole_digits(a);
  const auto [digits_b, padded_b] = whole_digits(b);
  return (padded_a || padded_b) && digits_a != digits_b;
}

class TextComparison {
 public:
  TextComparison(ResultFile a, ResultFile b, std::string name, const Tolerance& tolerance,
                 DecimalMark mark, ColumnTolerances columns)
      : name_(std::move(name)),
        tolerance_(tolerance),
        usual_(tolerance),
        columns_(std::move(columns)),
        a_(std::move(a), mark),
        b_(std::move(b), mark),
        batches_(tolerance) {}

  Result<Comparison> run() {
    while (true) {
      if (previous_kind_ == TokenKind::line_end && columns_.empty()) compare_rows();
      const Result<TextValue> a = a_.next();
      if (!a) return a.error();
      const Result<TextValue> b = b_.next();
      if (!b) return b.error();
      if (a->comma_number && b->comma_number)
        compare_comma_numbers(*a->comma_number, *b->comma_number);
      if (a->token.kind != b->token.kind || a->component != b->component) {
        note(a->token, b->token);
        break;
      }
      if (a->token.kind == TokenKind::end) break;
      compare_gaps(a->token, b->token);
      if (!columns_.empty() && !enter_column(a->token)) {
        previous_kind_ = a->token.kind;
        continue;
      }
      if (a->number && b->number) {
        compare_values(*a, *b);
      } else if (a->token.text != b->token.text) {
        note(a->token, b->token);
      } else if (previous_kind_ == TokenKind::word && a->token.kind == TokenKind::word &&
                 a->token.after_blank != b->token.after_blank) {
        differ(a_.line(), "a long word ends in only one text, before " + token_text(a->token));
      }
      previous_kind_ = a->token.kind;
    }
    return result();
  }

 private:
  void compare_rows() {
    const bool allows_tabs = a_has_tabs_ && b_has_tabs_;
    while (row_a_.read(a_.scanner().next_lines(), allows_tabs) &&
           row_b_.read(b_.scanner().next_lines(), allows_tabs) && row_a_.layout == row_b_.layout) {
      a_.scanner().skip_line(row_a_.size);
      b_.scanner().skip_line(row_b_.size);
      for (std::size_t i = 0; i < row_a_.numbers.size(); ++i)
        batches_.add(row_a_.numbers[i], row_b_.numbers[i], a_.line());
    }
  }

  /// False for a word that is not compared.
  bool enter_column(const Token& token) {
    counter_.advance(token);
    const auto own = columns_.find(counter_.column());
    const std::optional<Tolerance> tolerance = own == columns_.end() ? usual_ : own->second;
    if (token.kind != TokenKind::word) return true;
    if (tolerance) batches_.use(tolerance_ = *tolerance);
    return tolerance.has_value();
  }

  void compare_values(const TextValue& a, const TextValue& b) {
    const std::string_view text_a = a.token.text;
    const std::string_view text_b = b.token.text;
    bool differs = padding_differs(text_a, text_b) ||
                   (a.component != Component::real && text_a.back() != text_b.back());
    if (a.may_be_range && b.may_be_range) {
      // As numbers, the ranges 0.5-100 and 0.5-200 would both be zero within any `atol`.
      const Tolerance relative{.rtol = tolerance_.rtol, .ulps = tolerance_.ulps};
      differs = differs || !deviation(as_real(*a.number), as_real(*b.number), relative).within;
    }
    if (differs) {
      note(a.token, b.token);
    } else {
      batches_.add(*a.number, *b.number, a_.line());
    }
  }

  /// Tabs delimit cells. A text without any tab may have blanks where the other has single tabs
  /// between values; that is known only at the end, so such a difference waits until both have one.
  void compare_gaps(const Token& a, const Token& b) {
    if (a.tabs == 0 && b.tabs == 0) return;
    a_has_tabs_ = a_has_tabs_ || a.tabs > 0;
    b_has_tabs_ = b_has_tabs_ || b.tabs > 0;
    if (a_has_tabs_ && b_has_tabs_ && lone_tab_) {
      differ(lone_tab_->first, lone_tab_->second);
      lone_tab_.reset();
    }
    if (a.tabs == b.tabs) return;
    const bool leaves_empty_cell = std::max(a.tabs, b.tabs) > 1 ||
                                   previous_kind_ == TokenKind::line_end ||
                                   a.kind == TokenKind::line_end;
    const bool counts = leaves_empty_cell || (a_has_tabs_ && b_has_tabs_);
    if (!counts && lone_tab_) return;
    std::string what = "the columns differ: " + std::to_string(a.tabs) + " and " +
                       std::to_string(b.tabs) + " tabs before " + token_text(a);
    if (counts) {
      differ(a_.line(), std::move(what));
    } else {
      lone_tab_.emplace(a_.line(), std::move(what));
    }
  }

  /// `-0,5` and `0,5` are equal as two cells each, but not as one number each.
  void compare_comma_numbers(double a, double b) {
    if (a == b) return;
    if (deviation(a, b, tolerance_).within) {
      if (close_comma_line_ == 0) close_comma_line_ = a_.line();
    } else if (commas_.difference_count == 0) {
      commas_.differ(place(a_.line()), validator::compare::to_text(a) + " and " +
                                           validator::compare::to_text(b) +
                                           ", if the comma is a decimal mark");
    }
  }

  [[nodiscard]] std::string place(std::uint64_t line) const {
    return name_.empty() ? "line " + std::to_string(line) : name_ + ':' + std::to_string(line);
  }

  void differ(std::uint64_t line, std::string what) {
    if (words_.difference_count == 0) first_line_ = line;
    words_.differ(place(line), std::move(what));
  }

  void note(const Token& a, const Token& b) {
    differ(a_.line(), token_text(a) + " and " + token_text(b));
  }

  /// Why the tolerance did not apply to the first mismatch, if the user may have expected it to.
  [[nodiscard]] std::string remark_on(const NumberPair& pair) const {
    if (batches_.line_of(pair.index) == close_comma_line_)
      return "; for decimal commas use format=text_comma";
    const auto* a = std::get_if<std::int64_t>(&pair.a);
    const bool would_pass =
        a != nullptr && deviation(*a, std::get<std::int64_t>(pair.b), tolerance_).within;
    return would_pass ? "; only atol applies to integers" : "";
  }

  /// What differs in numbers and in words, in the order of the lines.
  Comparison result() {
    batches_.flush();
    const auto where = [this](std::uint64_t index) { return place(batches_.line_of(index)); };
    const auto& first = batches_.numbers().progress().first_mismatch;
    const bool words_first =
        words_.difference_count > 0 && first && first_line_ < batches_.line_of(first->index);
    Comparison numbers;
    numbers.add_part(name_, batches_.numbers(), where);
    if (first) numbers.differences.front().what += remark_on(*first);
    Comparison whole = words_first ? words_ : numbers;
    whole.add(words_first ? numbers : words_);
    if (whole.agreement == Agreement::equal) whole.add(commas_);
    return whole;
  }

  std::string name_;
  Tolerance tolerance_;  ///< of the current column
  Tolerance usual_;
  ColumnTolerances columns_;
  validator::compare::ColumnCounter counter_;
  FileValues a_, b_;
  NumberRow row_a_, row_b_;
  NumberBatches batches_;
  Comparison words_;  ///< what differs besides numbers
  std::uint64_t first_line_ = 0;
  TokenKind previous_kind_ = TokenKind::line_end;
  bool a_has_tabs_ = false;
  bool b_has_tabs_ = false;
  /// The first tab that stood against blanks while only one text had tabs: line and message.
  std::optional<std::pair<std::uint64_t, std::string>> lone_tab_;
  Comparison commas_;  ///< the first difference if commas are read as decimal marks
  std::uint64_t close_comma_line_ = 0;  ///< the first line where they differ within the tolerance
};

}  // namespace

Result<Comparison> compare_texts(ResultFile a, ResultFile b, const std::string& name,
                                 const Tolerance& tolerance, DecimalMark mark,
                                 ColumnTolerances columns) {
  return TextComparison(std::move(a), std::move(b), name, tolerance, mark, std::move(columns))
      .run();
}

}  // namespace nexa::verify::compare
