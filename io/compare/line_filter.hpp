#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"

namespace re2 {
class RE2;
}

namespace nexa::io::compare {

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
  [[nodiscard]] bool empty() const { return patterns_.empty(); }

 private:
  std::vector<std::shared_ptr<const re2::RE2>> patterns_;
};

}  // namespace nexa::io::compare
