#include "verify/compare/diagnosis/text_rounding.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <string_view>

#include "base/text/characters.hpp"
#include "validator/compare/rounding_profile.hpp"
#include "validator/compare/text_tokens.hpp"

namespace nexa::verify::compare {
namespace {

using validator::compare::ColumnCounter;

/// Larger values are more often fill values than data.
constexpr double largest_scale = 1e15;
constexpr double double_noise = 1e-9;
constexpr std::uint64_t least_column = 10;

bool is_plain_real(const LineField& field) {
  return !field.cause && std::isfinite(field.value) && std::abs(field.value) < largest_scale;
}

int digits_of(const LineField& field) {
  const std::string_view mantissa = field.text.substr(0, field.text.find_first_of("eE"));
  const std::string_view digits =
      mantissa.substr(std::min(mantissa.find_first_of("123456789"), mantissa.size()));
  return static_cast<int>(
      std::count_if(digits.begin(), digits.end(), [](char c) { return base::is_digit(c); }));
}

/// Whether the number has no more digits than binary32.
bool is_coarse_number(const LineField& field) {
  if (digits_of(field) <= 9) return true;
  return is_plain_real(field) &&
         static_cast<double>(static_cast<float>(field.value)) == field.value;
}

/// Of a number in fixed notation; zero for any other.
double last_place_of(std::string_view text) {
  const std::size_t point = text.find('.');
  if (point == std::string_view::npos || text.find_first_of("eE") != std::string_view::npos)
    return 0;
  return std::pow(10.0, -static_cast<double>(text.size() - point - 1));
}

}  // namespace

// A row of a matrix is one population, however wide it is.
TextRounding::ColumnKey TextRounding::key_of(const SplitLine& line, std::size_t field) {
  const std::size_t width = line.fields.size();
  if (width > 1 && width <= ColumnCounter::widest_table) return {width, field, {}};
  std::string label(line.fields[field].before);
  std::erase_if(label, [](unsigned char c) { return std::isalpha(c) == 0; });
  return {0, 0, label};
}

TextRounding::Column TextRounding::column_of(const SplitLine& line, std::size_t field) const {
  const auto found = columns_.find(key_of(line, field));
  return found == columns_.end() ? Column() : found->second;
}

void TextRounding::survey(const SplitLine& a, const SplitLine& b) {
  for (std::size_t i = 0; i < std::min(a.fields.size(), b.fields.size()); ++i) {
    if (a.fields[i].is_integer || !is_plain_real(a.fields[i]) || !is_plain_real(b.fields[i]))
      continue;
    const double size = std::min(std::abs(a.fields[i].value), std::abs(b.fields[i].value));
    const double apart = std::abs(a.fields[i].value - b.fields[i].value);
    if (a.text != b.text) scale_ = std::max(scale_, size);
    ++values_;
    differing_ += apart > 0 ? 1 : 0;
    Column& column = columns_[key_of(a, i)];
    ++column.rows;
    column.scale = std::max(column.scale, size);
    if (apart <= double_noise * size || apart > 1e-5 * size || !is_coarse_number(a.fields[i]))
      continue;
    ++column.coarse;
    column.coarse_scale = std::max(column.coarse_scale, size);
  }
}

std::optional<std::uint64_t> TextRounding::table_column(const SplitLine& line,
                                                        std::size_t field) const {
  const std::size_t width = line.fields.size();
  if (width > ColumnCounter::widest_table) return std::nullopt;
  bool has_other = false;
  for (std::size_t i = 0; i < width; ++i) {
    has_other = has_other || (i != field && column_of(line, i).rows >= least_column);
  }
  if (!has_other) return std::nullopt;
  const std::string_view text = line.fields[field].text;
  validator::compare::TokenScanner tokens;
  ColumnCounter counter;
  for (const std::string_view piece :
       {std::string_view(line.text.data(), text.data()), std::string_view("0 ")}) {
    if (!piece.empty()) tokens.feed(piece);
    while (const auto token = tokens.next()) counter.advance(*token);
  }
  if (counter.column() > ColumnCounter::widest_table) return std::nullopt;
  return counter.column();
}

/// Of numbers with three or four digits, rounding changes only a few.
std::optional<TextRounding::Difference> TextRounding::judge_short(const LineField& a,
                                                                  const LineField& b,
                                                                  const Column& column) const {
  const int digits = std::max(digits_of(a), digits_of(b));
  if (values_ < 1000 || 50 * differing_ > values_ || digits > 4) return std::nullopt;
  const double apart = std::abs(a.value - b.value);
  const double size = std::min(std::abs(a.value), std::abs(b.value));
  const double step = std::pow(10.0, 1 - digits);
  if (digits >= 3 && apart < 1.5 * step * std::pow(10.0, std::floor(std::log10(size)))) {
    return Difference{.relative = step};
  }
  if (apart > 1e-6 * column.scale) return std::nullopt;
  return Difference{.absolute = apart, .atol = atol_for(apart, true)};
}

std::optional<TextRounding::Difference> TextRounding::judge(const SplitLine& line,
                                                            std::size_t field,
                                                            const LineField& b) const {
  constexpr std::uint64_t least_table = 100;
  const LineField& a = line.fields[field];
  const double size = std::max(std::abs(a.value), std::abs(b.value));
  const double apart = std::abs(a.value - b.value);
  if ((a.is_integer && b.is_integer) || !std::isfinite(apart)) return std::nullopt;
  const double relative = size > 0 ? apart / size : 0;
  if (relative <= double_noise) return Difference{.relative = relative, .is_tiny = true};
  const Column column = column_of(line, field);
  // The remainder of a cancellation has no correct digits, but is tiny beside other numbers.
  if (apart <= 1e-10 * std::min(scale_, 1e3) || apart <= 1e-12 * std::min(scale_, column.scale) ||
      (size < 1e-12 && apart > 1e-18)) {
    return Difference{.absolute = apart, .atol = atol_for(apart, false), .is_tiny = true};
  }
  const bool is_coarse = is_coarse_number(a) && is_coarse_number(b);
  const bool is_usual = relative < validator::compare::usual_double_rounding;
  // An iteration leaves as much noise in small values as in large ones. A relative bound for the
  // small ones would hide errors in the others.
  const double noise = double_noise * std::min(scale_, 10.0);
  const bool is_small = size <= 10 * noise || (is_usual && !is_coarse && relative > fine_rounding);
  if (is_small && apart <= noise) {
    return Difference{.absolute = apart, .atol = atol_for(apart, true), .is_tiny = true};
  }

  if (relative > 1e-5 && is_coarse && column.coarse >= least_column &&
      apart <= 1e-5 * column.coarse_scale) {
    return Difference{.absolute = apart, .atol = atol_for(apart, true)};
  }
  // The last printed digit of a few rows of a long table flips.
  const double unit = last_place_of(a.text);
  if (lines_ >= least_table && unit == last_place_of(b.text) && apart < 1.5 * unit &&
      unit < 1.5e-3 * std::min(scale_, 1.0)) {
    return Difference{.absolute = apart, .atol = 1.5 * unit};
  }
  if (relative > validator::compare::largest_rounding) return judge_short(a, b, column);
  return Difference{.relative = relative, .is_tiny = is_usual, .is_large = !is_usual && !is_coarse};
}

}  // namespace nexa::verify::compare
