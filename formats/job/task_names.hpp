#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "formats/job/values.hpp"

// How the tasks of an array are named and listed.

namespace nexa::formats::job {

/// Beside the directories of an array's tasks.
inline constexpr const char* task_table_name = "tasks.csv";

/// Errors: `invalid_argument` if `name_by` does not give each task a name of its own.
core::Result<core::TaskNaming> naming_of(const core::JobArray& array);

/// Whether the names stay the same when the tasks change their order.
bool is_named_by_values(const std::vector<std::string>& name_by);

/// A task that is named by its values gets its index only if its script or command mentions the
/// variable. Otherwise the index cannot change its result, and a workflow keeps a task that moves.
bool gets_array_index(const core::JobDescription& job);

/// The name of a task's directory. `variables` are those of the task or of its job.
std::string task_name(const core::TaskNaming& naming, std::uint32_t index,
                      const TextMap& variables);

/// One for each of `naming.variables`; empty where the task lacks it.
std::vector<std::string> task_values(const core::TaskNaming& naming, const TextMap& variables);

/// `2-4,9` for 2, 3, 4, 9.
std::string ranges_text(const std::vector<std::uint32_t>& numbers);
/// Empty for an invalid text, or for more numbers than an array has tasks.
std::vector<std::uint32_t> numbers_in_ranges(std::string_view text);

}  // namespace nexa::formats::job
