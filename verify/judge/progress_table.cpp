#include "verify/judge/progress_table.hpp"

#include <algorithm>

#include "verify/judge/field_evidence.hpp"

namespace nexa::verify::judge {

ProgressTable::ProgressTable(const SplitText& text, std::uint64_t shape,
                             const FieldSplitter& splitter) {
  for (std::size_t line = 0; line < text.lines.size(); ++line) {
    if (text.shapes[line] != shape) continue;
    Fields numbers = splitter.split(text.lines[line]);
    std::erase_if(numbers, [](const Field& field) { return field.form != Form::number; });
    if (numbers.empty() || !rows_.emplace(numbers[0].text, Row{line, numbers}).second) {
      rows_.clear();
      return;
    }
  }
}

bool ProgressTable::confirms(const ProgressTable& other, std::size_t column) const {
  std::set<std::string_view> values;
  for (const auto& [step, row] : rows_) {
    if (other.rows_.contains(step) && column < row.numbers.size())
      values.insert(row.numbers[column].text);
  }
  return values.size() > 1 && lines_against(other, column).empty();
}

std::set<std::size_t> ProgressTable::lines_against(const ProgressTable& other,
                                                   std::size_t column) const {
  std::set<std::size_t> lines;
  for (const auto& [step, row] : rows_) {
    const auto found = other.rows_.find(step);
    if (found == other.rows_.end() ||
        column >= std::min(row.numbers.size(), found->second.numbers.size()))
      continue;
    const Change change{column, {&row.numbers[column], 1}, {&found->second.numbers[column], 1}};
    if (change.from[0].text != change.to[0].text && !is_rounding(change)) lines.insert(row.line);
  }
  return lines;
}

}  // namespace nexa::verify::judge
