#include "formats/job/task_table.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "formats/records/csv_field.hpp"

namespace nexa::formats::job {
namespace {

/// A sign alone calls nothing. That takes a function, a DDE link or a reference to another file.
std::string download_field(std::string text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n\"");
  const char start = first == std::string::npos ? ' ' : text[first];
  const bool may_call = text.find_first_of("(|!") != std::string::npos;
  if (start == '=' || (may_call && std::string_view("+-@").contains(start)))
    text.insert(0, 1, '\'');
  return exact_csv_field(std::move(text));
}

std::string task_header_line(const TaskTable& table) {
  constexpr std::array<std::string_view, 5> own{"index", "directory", "job", "state", "assurance"};
  std::string line = fmt::format("{}", fmt::join(own, ","));
  for (const std::string& name : table.variables)
    line += (std::ranges::count(own, name) == 0 ? "," : ",value.") + csv_field(name);
  return line + '\n';
}

std::string task_row_line(const TaskRow& row, std::string (*field)(std::string)) {
  std::string line = fmt::format("{},{},{},{},{}", row.index, field(row.directory), row.job,
                                 row.state, row.assurance);
  for (const std::string& value : row.values) line += ',' + field(value);
  return line + '\n';
}

std::string task_lines_of(const TaskTable& table, std::string (*field)(std::string)) {
  std::string text = task_header_line(table);
  for (const TaskRow& row : table.rows) text += task_row_line(row, field);
  return text;
}

}  // namespace

std::string assurance_word(const core::Assurance& assurance) {
  return std::string(assurance.level_name()) +
         (assurance.is_verified() && assurance.partial ? "_in_part" : "");
}

std::string to_exact_csv(const TaskTable& table) {
  return task_lines_of(table, exact_csv_field);
}

std::string to_csv(const TaskTable& table) {
  return task_lines_of(table, download_field);
}

void task_table_fields(base::JsonRecord& json, TaskTable& table) {
  const auto write_line = [](base::JsonRecord& record, std::string line) {
    record.field("csv", line);
  };
  json.field("array", table.array);
  json.field("named", table.is_named);
  json.field("variables", table.variables);
  if (!json.is_reading()) write_line(json, task_header_line(table));
  json.list("tasks", table.rows, [&](base::JsonRecord& item, TaskRow& row) {
    item.field("index", row.index);
    item.field("directory", row.directory);
    item.require(!row.directory.empty() && !row.directory.starts_with('.') &&
                     row.directory.find('/') == std::string::npos,
                 "directory", "the name of a directory");
    item.field("job", row.job);
    item.field("state", row.state);
    item.field("assurance", row.assurance);
    item.field("values", row.values);
    if (!item.is_reading()) write_line(item, task_row_line(row, download_field));
  });
  if (json.has("next_cursor", !table.next_cursor.empty()))
    json.field("next_cursor", table.next_cursor);
}

}  // namespace nexa::formats::job
