#pragma once

#include <ctime>
#include <optional>
#include <string>

#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "validator/compare/tolerance.hpp"
#include "verify/compare/diagnosis/finding.hpp"
#include "verify/compare/work_budget.hpp"

namespace nexa::verify::compare {

/// Compares two files line by line and classifies each line that differs under `rules`. Stops at
/// the first difference that a job file cannot make up for. `tolerance` is that of the comparator;
/// none for `exact`. Errors: those of `KeptLines`.
core::Result<FileFindings> diagnose_text(
    const std::string& a, const std::string& b, const core::JobOutput& rules,
    const std::optional<validator::compare::Tolerance>& tolerance, std::time_t now,
    WorkBudget& budget);

}  // namespace nexa::verify::compare
