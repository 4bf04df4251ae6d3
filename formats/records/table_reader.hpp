#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/os/line_reader.hpp"
#include "base/os/text_source.hpp"
#include "core/result.hpp"
#include "formats/records/spreadsheet_dates.hpp"
#include "formats/records/table_layout.hpp"

namespace nexa::formats {

/// Reads a table with a header line. Fields are separated by bars, tabs, semicolons or commas,
/// whichever the header has, and may be quoted; or they have fixed widths that a line of dashes
/// below the header shows. Empty lines, and titles and comments with `#` above the header, are
/// skipped.
class TableReader {
 public:
  static constexpr std::size_t absent = SIZE_MAX;
  static constexpr char fixed_width = ' ';

  /// Errors: those of the source; `corrupt` if it is empty.
  static core::Result<TableReader> open(base::TextSource text);

  [[nodiscard]] const std::vector<std::string>& header() const { return header_; }
  [[nodiscard]] char separator() const { return separator_; }
  [[nodiscard]] bool has_quoted_header() const { return has_quoted_header_; }
  /// The first of these columns that exists, whatever its case and blanks; or `absent`.
  [[nodiscard]] std::size_t column(std::initializer_list<std::string_view> names) const;
  /// The same, or else a column of fixed width that the start of such a name fills.
  [[nodiscard]] std::size_t column_or_cut(std::initializer_list<std::string_view> names) const;

  /// For text in which line breaks are not quoted: says whether a line continues the row before it.
  std::function<bool(std::string_view row, std::string_view line)> continues_row;

  /// In these columns, `next` rewrites `SpreadsheetDates`. They may be `absent`.
  void expect_times(std::initializer_list<std::size_t> columns);

  /// False at the end. The row may have more or fewer fields than the header. Errors: `corrupt` for
  /// a row of units or totals, and for dates that have two readings.
  core::Result<bool> next();
  /// Valid until `next`.
  [[nodiscard]] std::vector<std::string_view>& fields() { return fields_; }
  /// Without blanks around it; empty if the row has no such column.
  [[nodiscard]] std::string_view operator[](std::size_t column) const;
  [[nodiscard]] std::uint64_t line() const { return row_line_; }
  /// A `corrupt` at the current row.
  [[nodiscard]] core::Error error(std::string message, std::string hint = {}) const;
  /// The error for a row whose length is not that of the header.
  [[nodiscard]] core::Result<void> check_width() const;

 private:
  explicit TableReader(base::TextSource text);
  core::Result<void> read_ahead();
  core::Result<void> read_header(std::size_t skipped_lines);
  void split();
  bool split_quoted();
  [[nodiscard]] bool is_continued(bool is_in_quotes) const;
  core::Result<void> refuse_summary();
  core::Result<void> rewrite_times();

  std::string name_;
  base::LineReader lines_;
  std::string ahead_;
  bool has_ahead_ = false;
  std::string row_;
  std::string unquoted_;
  std::uint64_t row_line_ = 0;
  char separator_ = ',';
  bool has_quoted_header_ = false;
  std::vector<std::size_t> starts_;  ///< of fixed-width columns
  std::vector<std::size_t> widths_;  ///< likewise
  std::vector<std::string> header_;
  std::vector<std::string_view> fields_;
  std::vector<std::string_view> cells_;  ///< `fields_` without blanks
  SummaryRows summaries_;
  SpreadsheetDates dates_;
  std::map<std::size_t, std::string> times_;  ///< of the current row, by column
  std::uint64_t first_row_line_ = 0;
};

}  // namespace nexa::formats
