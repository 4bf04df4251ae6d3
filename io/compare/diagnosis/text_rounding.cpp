#include "io/compare/diagnosis/text_rounding.hpp"

#include <algorithm>
#include <cmath>
#include <string_view>

#include "io/text/characters.hpp"
#include "validator/compare/rounding_profile.hpp"

namespace nexa::io::compare {
namespace {

/// Larger values are more often fill values than data.
constexpr double largest_scale = 1e15;
constexpr double double_noise = 1e-9;

bool is_plain_real(const LineField& field) {
  return !field.cause && std::isfinite(field.value) && std::abs(field.value) < largest_scale;
}

/// Whether the number has no more digits than binary32.
bool is_coarse_number(const LineField& field) {
  const std::string_view mantissa = field.text.substr(0, field.text.find_first_of("eE"));
  const std::string_view digits =
      mantissa.substr(std::min(mantissa.find_first_of("123456789"), mantissa.size()));
  if (std::count_if(digits.begin(), digits.end(), [](char c) { return is_digit(c); }) <= 9)
    return true;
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

/// A row of a matrix is one population, however wide it is.
std::pair<std::size_t, std::size_t> column_key(const SplitLine& line, std::size_t field) {
  constexpr std::size_t widest_table = 32;
  return {line.fields.size(), line.fields.size() > widest_table ? 0 : field};
}

}  // namespace

void TextRounding::survey(const SplitLine& a, const SplitLine& b) {
  for (std::size_t i = 0; i < std::min(a.fields.size(), b.fields.size()); ++i) {
    if (a.fields[i].is_integer || !is_plain_real(a.fields[i]) || !is_plain_real(b.fields[i]))
      continue;
    const double size = std::min(std::abs(a.fields[i].value), std::abs(b.fields[i].value));
    const double apart = std::abs(a.fields[i].value - b.fields[i].value);
    scale_ = std::max(scale_, size);
    if (apart <= double_noise * size || apart > 1e-5 * size || !is_coarse_number(a.fields[i]))
      continue;
    Column& column = columns_[column_key(a, i)];
    ++column.count;
    column.scale = std::max(column.scale, size);
  }
}

std::optional<TextRounding::Difference> TextRounding::judge(const SplitLine& line,
                                                            std::size_t field,
                                                            const LineField& b) const {
  constexpr std::uint64_t least_column = 10;
  constexpr std::uint64_t least_table = 100;
  const LineField& a = line.fields[field];
  const double size = std::max(std::abs(a.value), std::abs(b.value));
  const double apart = std::abs(a.value - b.value);
  if ((a.is_integer && b.is_integer) || !std::isfinite(apart)) return std::nullopt;
  const double relative = size > 0 ? apart / size : 0;
  if (relative <= double_noise) return Difference{.relative = relative, .is_tiny = true};
  // The remainder of a cancellation has no correct digits, but is tiny beside other numbers.
  if (apart <= 1e-10 * std::min(scale_, 1e3) || apart <= 1e-12 * scale_ ||
      (size < 1e-12 && apart > 1e-18)) {
    return Difference{.absolute = apart, .atol = atol_for(apart, false), .is_tiny = true};
  }
  const bool is_coarse = is_coarse_number(a) && is_coarse_number(b);
  const auto column = columns_.find(column_key(line, field));
  if (relative > 1e-5 && is_coarse && column != columns_.end() &&
      column->second.count >= least_column && apart <= 1e-5 * column->second.scale) {
    return Difference{.absolute = apart, .atol = atol_for(apart, true)};
  }
  // The last printed digit of a few rows of a long table flips.
  const double unit = last_place_of(a.text);
  if (lines_ >= least_table && unit == last_place_of(b.text) && apart < 1.5 * unit &&
      unit < 1.5e-3 * std::min(scale_, 1.0)) {
    return Difference{.absolute = apart, .atol = 1.5 * unit};
  }
  if (relative > validator::compare::largest_rounding) return std::nullopt;
  const bool is_usual = relative < validator::compare::usual_double_rounding;
  return Difference{.relative = relative, .is_tiny = is_usual, .is_large = !is_usual && !is_coarse};
}

}  // namespace nexa::io::compare
