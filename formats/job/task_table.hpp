#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/text/json_record.hpp"
#include "core/model/assurance.hpp"

// The file `tasks.csv`, and the response to `array.table`.

namespace nexa::formats::job {

struct TaskRow {
  std::uint32_t index = 0;
  std::string directory;
  std::uint32_t job = 0;
  std::string state;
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

std::string to_csv(const TaskTable& table);

/// It also writes the lines of the file, for clients in other languages.
void task_table_fields(base::JsonRecord& json, TaskTable& table);

}  // namespace nexa::formats::job
