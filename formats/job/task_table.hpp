#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/text/json_record.hpp"
#include "core/model/assurance.hpp"

// The file `tasks.csv`, and the response to `array.table`.

namespace nexa::formats::job {

/// Of an accepted task whose outputs are no longer stored.
inline constexpr const char* purged_state = "purged";

struct TaskRow {
  std::uint32_t index = 0;
  std::string directory;
  std::uint32_t job = 0;
  std::string state;  ///< the job's, or `purged_state`
  std::string assurance;
  std::vector<std::string> values;
};

struct TaskTable {
  bool is_named = false;  ///< the array has `name_by`
  std::vector<std::string> variables;
  std::vector<TaskRow> rows;
  std::string next_cursor;  ///< empty on the last page
  std::uint32_t array = 0;
};

/// The name of its level, or `compared_in_part`.
std::string assurance_word(const core::Assurance& assurance);

/// For `/input`: every value is exact.
std::string to_exact_csv(const TaskTable& table);

/// For a download, which people also open: a value that a spreadsheet would run as a formula gets a
/// leading apostrophe. Signs and options, such as `+` and `-O2`, are exact.
std::string to_csv(const TaskTable& table);

/// It also writes the lines of the file, for clients in other languages.
void task_table_fields(base::JsonRecord& json, TaskTable& table);

}  // namespace nexa::formats::job
