#include "formats/results/report_table.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/plain_text.hpp"

namespace nexa::formats {

std::string to_text(const ReportTable& table, std::size_t most_rows) {
  constexpr std::size_t label_width = 14;  // as `labelled_line`
  std::vector<std::vector<std::string>> rows{table.head};
  const std::size_t shown = std::min(table.rows.size(), most_rows);
  rows.insert(rows.end(), table.rows.begin(),
              table.rows.begin() + static_cast<std::ptrdiff_t>(shown));
  std::vector<std::size_t> widths(table.head.size());
  widths.front() = label_width;
  for (std::vector<std::string>& row : rows) {
    for (std::size_t column = 0; column < row.size(); ++column) {
      row[column] = base::plain_line(row[column]);
      widths[column] = std::max(widths[column], row[column].size() + 2);
    }
  }
  std::string text;
  for (const std::vector<std::string>& row : rows) {
    text += fmt::format("{:<{}}", row.front(), widths.front());
    for (std::size_t column = 1; column < row.size(); ++column)
      text += fmt::format("{:>{}}", row[column], widths[column]);
    text.erase(text.find_last_not_of(' ') + 1);
    text += '\n';
  }
  if (shown < table.rows.size())
    text += fmt::format("and {} more in --json and --report\n", table.rows.size() - shown);
  return text;
}

}  // namespace nexa::formats
