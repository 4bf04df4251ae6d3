#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/model/job_description.hpp"
#include "formats/job/rules.hpp"

namespace nexa::formats::job {

/// Whether `path` is `directory` or lies below it. Compares the text only.
bool is_within(std::string_view path, std::string_view directory);

/// Why `path` cannot be a software directory, or nothing. It must be absolute, have no `.` or `..`
/// parts, and not replace a part of the sandbox. A trailing slash is allowed.
std::optional<Problem> software_path_problem(std::string_view path);

/// The path without its trailing slash.
std::string_view software_path(std::string_view path);

/// Checks the job's `software` list.
void check_software(const core::JobDescription& job, std::vector<Problem>& found);

}  // namespace nexa::formats::job
