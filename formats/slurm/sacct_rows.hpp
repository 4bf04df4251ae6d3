#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "formats/records/logged_jobs.hpp"
#include "formats/records/table_reader.hpp"

namespace nexa::formats {

/// Finds the rows and fields of `sacct --parsable2`, which escapes neither bars nor line breaks in
/// job names, constraints and command lines. It goes by the form of the other columns.
class SacctRows {
 public:
  explicit SacctRows(const TableReader& table);

  /// For `TableReader::continues_row`.
  [[nodiscard]] bool continues(std::string_view row, std::string_view line) const;
  /// Joins the parts of free text. False if the fields cannot be matched with the columns.
  bool realign(std::vector<std::string_view>& fields) const;

 private:
  enum class Form : std::uint8_t { any, text, command, id, time, duration, number, state, tres };

  [[nodiscard]] static bool has_form(std::string_view field, Form form);
  [[nodiscard]] bool is_free(std::size_t column) const {
    return forms_[column] == Form::text || forms_[column] == Form::command;
  }
  bool match(const std::vector<std::string_view>& fields, std::size_t from, bool checks_command,
             std::vector<std::string_view>& matched, int& steps_left) const;

  char separator_;
  std::vector<Form> forms_;
  std::size_t id_column_;
  std::size_t first_text_;
};

/// sacct prints no decimals. Spreadsheets do, in serial dates and as thousands separators.
inline bool has_spreadsheet_point(std::string_view time) {
  return time.find('.') != time.npos && time.find(':') == time.npos;
}

/// Calls `read_row` for each row whose fields match the header. Others are counted in `repairs`, or
/// are an error if `strict`.
core::Result<void> read_sacct_rows(TableReader& table, bool strict, RepairCounts& repairs,
                                   const std::function<core::Result<void>()>& read_row);

}  // namespace nexa::formats
