#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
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

/// The shapes of which a tie-break's witness has more than twice as many lines as either replica,
/// since either may have lost some.
std::set<std::uint64_t> progress_shapes(std::span<const SplitText> texts);

/// The shapes of `whole`, with another for each row that `other` has not reached, as after a
/// deadline. The evidence is that `other` has the steps of a table's first rows, and not of its
/// last.
std::vector<std::uint64_t> shapes_reached(const SplitText& whole, const SplitText& other,
                                          const FieldSplitter& splitter);

}  // namespace nexa::verify::judge
