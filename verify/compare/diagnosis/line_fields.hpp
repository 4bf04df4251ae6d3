#pragma once

#include <ctime>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "verify/compare/diagnosis/finding.hpp"

namespace nexa::verify::compare {

/// A part of a line that may vary between runs: a number, a timestamp, a hostname.
struct LineField {
  std::string_view before;  ///< the fixed text between the previous field and this one
  std::string_view text;
  std::optional<Cause> cause{};  ///< what its form alone shows it to be; none for a number
  std::string_view pattern{};    ///< a regular expression for any field of its form
  double value = 0;              ///< of a number
  bool is_integer = false;
};

/// A line as fixed text and fields. It refers to the text that it was split from.
struct SplitLine {
  std::string_view text;  ///< without the line break
  std::vector<LineField> fields;
  std::string_view tail;  ///< the fixed text after the last field

  /// Whether both have the same fixed text, apart from white space, and the same kinds of fields.
  [[nodiscard]] bool has_shape_of(const SplitLine& other) const;
};

/// `now` distinguishes a Unix time from any other number of ten digits.
SplitLine split_line(std::string_view line, std::time_t now);

/// Regular expressions for lines that differ from a given one only in their fields. They contain no
/// backslashes or quotes, so that they can be pasted into YAML, a shell and `#SBATCH` lines alike.
struct LinePatterns {
  std::string prefix;     ///< matches the line up to the end of its label
  std::string whole;      ///< matches all of it
  bool is_named = false;  ///< the line contains a word, and not only fields
  friend bool operator==(const LinePatterns&, const LinePatterns&) = default;
};
LinePatterns patterns_for(const SplitLine& line);

/// The same with a group `(?P<ignore>…)` around the fields that `masked` selects, and their
/// padding. `prefix` ends with the first label after the last of them.
LinePatterns masks_for(const SplitLine& line, const std::vector<bool>& masked);

/// Whether the only masked field is a date that starts the line. Its mask fits all lines of a log.
bool is_only_stamped(const SplitLine& line, const std::vector<bool>& masked);

/// Whether a pattern of `masks_for` masks a column in any table of numbers of its width.
bool masks_bare_numbers(const std::string& pattern);

/// Whether one of these patterns, made by the functions above, would match a row of plain numbers.
/// It is then safe only for the file that it was checked against.
bool may_match_results(const std::vector<std::string>& patterns);

}  // namespace nexa::verify::compare
