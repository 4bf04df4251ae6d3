#pragma once

#include <string>
#include <vector>

#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "formats/records/strict_table.hpp"

namespace nexa::formats::job {

/// A task for each row, with a variable for each column: `Sample Name` becomes `Sample_Name`.
/// `file` is for errors: `corrupt` with the line.
core::Result<std::vector<core::JobTask>> tasks_of_table(StrictTable table, const std::string& file);

}  // namespace nexa::formats::job
