#include "formats/job/table_tasks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text/characters.hpp"
#include "base/text/source.hpp"
#include "formats/job/text_rules.hpp"

namespace nexa::formats::job {
namespace {

std::string variable_of_column(const std::string& title, std::size_t column) {
  if (title.empty()) return "row_name";
  // It stays invalid: a number is more likely a value than a name.
  if (title.find_first_not_of("0123456789+-.,eE") == std::string::npos) return title;
  std::string name;
  bool has_gap = false;
  for (const char c : title) {
    const bool is_kept =
        (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || base::is_digit(c) || c == '_';
    if (is_kept && (name.empty() ? base::is_digit(c) : has_gap)) name += '_';
    if (is_kept) name += c;
    has_gap = !is_kept;
  }
  return name.empty() ? fmt::format("column_{}", column + 1) : name;
}

}  // namespace

core::Result<std::vector<core::JobTask>> tasks_of_table(StrictTable table,
                                                        const std::string& file) {
  constexpr std::size_t most_value_bytes = Limits::argument_bytes - Limits::variable_name_bytes - 1;
  const auto error = [&](const StrictTable::Row& row, std::string message, std::string hint) {
    return core::make_error(core::ErrorCode::corrupt, std::move(message), std::move(hint),
                            {file, row.line, 0});
  };
  core::JobDescription probe;
  auto& names = probe.environment;
  for (const std::string& title : table.header.cells) {
    if (const auto problem = text_problem(title, Limits::source_bytes, "the name of a column"))
      return error(table.header, problem->message, "save the table as CSV in UTF-8");
    names.emplace_back(variable_of_column(title, names.size()), "");
    if (std::ranges::count(names, names.back()) == 1) continue;
    return error(table.header,
                 "the variable " + base::in_quotes(names.back().first) + " occurs twice",
                 "rename the column " + base::in_quotes(title));
  }
  std::vector<Problem> found;
  check_environment(probe, found);
  if (!found.empty()) {
    return error(table.header, "the first line must name the columns, but " + found.front().message,
                 found.front().hint);
  }
  std::vector<core::JobTask> tasks;
  for (StrictTable::Row& row : table.rows) {
    auto& variables = tasks.emplace_back().environment;
    for (std::string& value : std::exchange(row.cells, {})) {
      if (const auto problem = text_problem(value, most_value_bytes, "a value"))
        return error(row, problem->message, "save the table as UTF-8, and close every quote");
      variables.emplace_back(names[variables.size()].first, std::move(value));
    }
  }
  return tasks;
}

}  // namespace nexa::formats::job
