#pragma once

#include <string>
#include <vector>

#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "formats/job/rules.hpp"

// Where the tasks of an array come from: a range, values, a table, files, or a list of tasks.

namespace nexa::formats::job {

/// The one reserved variable that a description may set.
inline constexpr const char* array_value_variable = "NEXA_ARRAY_VALUE";

/// Replaces `csv` or `files` by `tasks`. Their paths count from `directory`. Errors: `corrupt` with
/// the line of the table; `not_found`; `limit_exceeded`; `io`.
core::Result<void> read_array_tasks(core::JobArray& array, const std::string& directory);

/// Adds a task's variables and inputs to a description. Its variables take precedence.
void add_task(core::JobDescription& job, const core::JobTask& task);

void check_array(const core::JobDescription& job, std::vector<Problem>& found);

}  // namespace nexa::formats::job
