// Feeds arbitrary bytes to the readers of an array's table and of ranges of tasks. A table that is
// read has full rows, and reads the same once every cell is quoted.

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "formats/job/table_tasks.hpp"
#include "formats/job/task_names.hpp"
#include "formats/records/table_layout.hpp"

namespace {

using namespace nexa::formats;

void require(bool condition) {
  if (!condition) std::abort();
}

std::string quoted_line(const StrictTable::Row& row) {
  std::string line;
  for (const std::string& cell : row.cells) {
    line += line.empty() ? "\"" : ",\"";
    for (const char c : cell) line.append(c == '"' ? 2 : 1, c);
    line += '"';
  }
  return line + '\n';
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer calls it by this name.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(data, data + size);
  const auto numbers = job::numbers_in_ranges(text);
  require(job::numbers_in_ranges(job::ranges_text(numbers)) == numbers);
  const auto table = parse_strict_table(text, "t.csv");
  if (!table) {
    require(table.error().where.line >= 1);
    return 0;
  }
  std::string quoted = "sep=,\n" + quoted_line(table->header);
  SummaryRows summaries;
  for (const StrictTable::Row& row : table->rows) {
    // Quotes mark such a row as data only below a header without quotes.
    if (summaries.add(std::vector<std::string_view>(row.cells.begin(), row.cells.end()), 0))
      return 0;
    require(row.cells.size() == table->header.cells.size());
    quoted += quoted_line(row);
  }
  const auto again = parse_strict_table(quoted, "t.csv");
  require(again && again->rows.size() == table->rows.size() &&
          again->rows.back().cells == table->rows.back().cells);
  const auto tasks = job::tasks_of_table(*table, "t.csv");
  require(tasks ? tasks->size() == table->rows.size() : tasks.error().where.line >= 1);
  return 0;
}
