#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

namespace nexa::formats {

/// A table of text, for a terminal or a page. The first column names the rows.
struct ReportTable {
  std::string title;
  std::vector<std::string> head;
  std::vector<std::vector<std::string>> rows;
  /// By row, if the page is to draw them: a value and the ends of its confidence interval.
  std::vector<std::optional<std::array<double, 3>>> intervals{};
};

/// With aligned columns, and at most `most_rows` rows.
std::string to_text(const ReportTable& table, std::size_t most_rows);

}  // namespace nexa::formats
