#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "verify/judge/fields.hpp"

namespace nexa::verify::judge {

/// The numbers in one run's progress lines, by the first of them, which is the step. The clock
/// decides which steps are written, but not the results at a step.
class ProgressTable {
 public:
  /// Empty if a step occurs twice.
  ProgressTable(const SplitText& text, std::uint64_t shape, const FieldSplitter& splitter);

  [[nodiscard]] std::size_t width() const {
    return rows_.empty() ? 0 : rows_.begin()->second.numbers.size();
  }
  /// Whether the column agrees at all common steps, and has several values there.
  [[nodiscard]] bool confirms(const ProgressTable& other, std::size_t column) const;
  /// Its lines that differ from the other table's at the same step, by more than rounding.
  [[nodiscard]] std::set<std::size_t> lines_against(const ProgressTable& other,
                                                    std::size_t column) const;

 private:
  struct Row {
    std::size_t line;
    Fields numbers;
  };
  std::map<std::string_view, Row> rows_;
};

}  // namespace nexa::verify::judge
