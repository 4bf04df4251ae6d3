#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

// What people add around the data of a table. Every reader of tables uses these rules.

namespace nexa::formats {

/// The number of lines above the header, if the text starts with a title; otherwise zero. A title
/// fills one cell, or is set off by an empty row and is at most half as wide as the header.
std::size_t title_lines(std::string_view head);

/// Whether the cell is a label such as `Total` or `Grand total:`.
bool is_total_label(std::string_view cell);

/// Finds a row of units below the header, and rows of totals or averages. A label alone is not
/// enough, because `total` and `mean` can be values: the other rows must bear it out.
class SummaryRows {
 public:
  struct Found {
    std::uint64_t line = 0;
    std::string message;
  };

  /// Takes the rows in order. A row of units is found with the row below it.
  std::optional<Found> add(std::span<const std::string_view> cells, std::uint64_t line);

 private:
  struct Column {
    std::size_t filled = 0;
    std::size_t numeric = 0;  ///< cells that start like a number, also times and job IDs
    double sum = 0;
    double first = 0;
    bool varies = false;
  };

  [[nodiscard]] bool has_units_above(std::span<const std::string_view> cells) const;
  [[nodiscard]] bool is_total(std::span<const std::string_view> cells) const;

  std::vector<Column> columns_;
  std::size_t rows_ = 0;
  std::vector<std::string> first_row_;
  std::uint64_t first_line_ = 0;
};

}  // namespace nexa::formats
