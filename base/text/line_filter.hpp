#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace re2 {
class RE2;
}

namespace nexa::base {

/// What is compared in place of the text that a group `(?P<ignore>…)` matches.
inline constexpr std::string_view masked_field = " <ignored> ";

/// What a filter ignores in one line.
struct IgnoredText {
  bool is_whole_line = false;            ///< a pattern matches without a group named `ignore`
  std::vector<std::string_view> fields;  ///< parts of the line, by where they begin
};

/// `fields` are those of `IgnoredText`. Fields that touch or overlap are replaced as one.
std::string with_fields_replaced(std::string_view line, const std::vector<std::string_view>& fields,
                                 std::string_view replacement);

/// The `ignore_lines` patterns of an output, compiled. RE2 matches in time linear in the line and
/// in bounded memory, so no pattern can hang or crash the process.
class LineFilter {
 public:
  /// A filter that matches no line.
  LineFilter() = default;

  /// Patterns have RE2 syntax and match bytes, so that text in any encoding can be filtered.
  /// Errors: `invalid_argument` for an empty, malformed or too complex pattern.
  static core::Result<LineFilter> compile(const std::vector<std::string>& patterns);

  /// Whether a pattern matches anywhere in `line`. A final "\n" or "\r\n" is not part of the line.
  [[nodiscard]] bool matches(std::string_view line) const;
  /// Each pattern is applied once, at its first match in the line.
  [[nodiscard]] IgnoredText ignored_in(std::string_view line) const;
  [[nodiscard]] bool empty() const { return patterns_.empty(); }

 private:
  std::vector<std::shared_ptr<const re2::RE2>> patterns_;
};

}  // namespace nexa::base
