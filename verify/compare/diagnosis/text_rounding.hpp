#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "verify/compare/diagnosis/finding.hpp"
#include "verify/compare/diagnosis/line_fields.hpp"

namespace nexa::verify::compare {

/// Tells rounding from other differences between the real numbers of two texts. Whether a value is
/// near zero depends on the others, so the lines are surveyed first.
class TextRounding {
 public:
  /// Of lines that differ, and of some that do not.
  void survey(const SplitLine& a, const SplitLine& b);
  void set_line_count(std::uint64_t lines) { lines_ = lines; }

  struct Difference {
    double relative = 0;
    double absolute = 0;    ///< of a value near zero, or of one unit in the last printed place
    double atol = 0;        ///< that covers it
    bool is_tiny = false;   ///< too small for a timing
    bool is_large = false;  ///< see `Remedy::is_large`
  };
  /// Of a field of `line`, whose counterpart is `b`. Nothing if it is not rounding.
  [[nodiscard]] std::optional<Difference> judge(const SplitLine& line, std::size_t field,
                                                const LineField& b) const;

  /// The number of the field's column for the comparator `content`, if the line is a row of a table
  /// with other columns of real numbers.
  [[nodiscard]] std::optional<std::uint64_t> table_column(const SplitLine& line,
                                                          std::size_t field) const;

 private:
  /// The numbers at one place of lines of one width, or else after one label.
  struct Column {
    std::uint64_t rows = 0;
    double scale = 0;
    std::uint64_t coarse = 0;  ///< that differ as those of binary32 do
    double coarse_scale = 0;
  };
  using ColumnKey = std::tuple<std::size_t, std::size_t, std::string>;

  static ColumnKey key_of(const SplitLine& line, std::size_t field);
  [[nodiscard]] Column column_of(const SplitLine& line, std::size_t field) const;
  [[nodiscard]] std::optional<Difference> judge_short(const LineField& a, const LineField& b,
                                                      const Column& column) const;

  double scale_ = 0;  ///< of the lines that differ
  std::uint64_t lines_ = 0;
  std::uint64_t values_ = 0;
  std::uint64_t differing_ = 0;
  std::map<ColumnKey, Column> columns_;
};

}  // namespace nexa::verify::compare
