#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "verify/compare/diagnosis/line_fields.hpp"

namespace nexa::verify::compare {

/// Recognizes measurements of time and speed in a log by the words around them: a label, a unit,
/// the header of their column, or the title of their table.
class TimingLines {
 public:
  /// Must be called with each line of the file in turn, before the questions about it.
  void advance(std::string_view line);

  /// Whether a field of the current line is such a measurement.
  [[nodiscard]] bool is_timing(const SplitLine& line, std::size_t field) const;

  /// Whether the current line clearly reports a time of this run. Such a line may be equal in two
  /// replicas by chance, and differ in the next two.
  [[nodiscard]] bool may_vary(std::string_view line) const;
  /// The same for one of its fields.
  [[nodiscard]] bool may_vary(const SplitLine& line, std::size_t field) const;

 private:
  [[nodiscard]] bool is_timing_column(const SplitLine& line, std::size_t field) const;

  std::string header_;  ///< the last line of words without numbers in this paragraph
  bool in_timing_table_ = false;
  bool has_rows_ = false;  ///< lines with numbers have followed the header
};

}  // namespace nexa::verify::compare
