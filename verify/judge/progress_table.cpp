#include "verify/judge/progress_table.hpp"

#include <algorithm>
#include <unordered_map>

#include "verify/judge/field_evidence.hpp"

namespace nexa::verify::judge {
namespace {

using LinesByShape = std::unordered_map<std::uint64_t, std::vector<std::size_t>>;

LinesByShape lines_by_shape(const SplitText& text) {
  LinesByShape lines;
  for (std::size_t line = 0; line < text.shapes.size(); ++line)
    lines[text.shapes[line]].push_back(line);
  return lines;
}

std::string_view step_of(std::string_view line, const FieldSplitter& splitter) {
  const Fields fields = splitter.split(line);
  const auto step = std::ranges::find(fields, Form::number, &Field::form);
  return step == fields.end() ? std::string_view() : step->text;
}

}  // namespace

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

std::set<std::uint64_t> progress_shapes(std::span<const SplitText> texts) {
  std::set<std::uint64_t> shapes;
  if (texts.size() <= witness) return shapes;
  LinesByShape in_subject = lines_by_shape(texts[subject]);
  LinesByShape in_reference = lines_by_shape(texts[reference]);
  for (const auto& [shape, lines] : lines_by_shape(texts[witness])) {
    const std::size_t most = std::max(in_subject[shape].size(), in_reference[shape].size());
    if (most != 0 && lines.size() > 2 * most) shapes.insert(shape);
  }
  return shapes;
}

std::vector<std::uint64_t> shapes_reached(const SplitText& whole, const SplitText& other,
                                          const FieldSplitter& splitter) {
  const auto has_same_step = [&](std::size_t line, std::size_t other_line) {
    return step_of(whole.lines[line], splitter) == step_of(other.lines[other_line], splitter);
  };
  std::vector<std::uint64_t> shapes = whole.shapes;
  LinesByShape tables = lines_by_shape(whole);
  for (const auto& [shape, reached] : lines_by_shape(other)) {
    const std::span<const std::size_t> rows = tables[shape];
    if (rows.size() <= reached.size() ||
        !std::ranges::equal(rows.first(reached.size()), reached, has_same_step) ||
        std::ranges::equal(rows.last(reached.size()), reached, has_same_step))
      continue;
    for (const std::size_t line : rows.subspan(reached.size())) shapes[line] = ~shape;
  }
  return shapes;
}

}  // namespace nexa::verify::judge
