#pragma once

#include <ctime>
#include <optional>
#include <string>

#include "core/model/job_description.hpp"
#include "core/result.hpp"
#include "validator/compare/comparator.hpp"
#include "verify/compare/diagnosis/finding.hpp"
#include "verify/compare/printed_file.hpp"
#include "verify/compare/work_budget.hpp"

namespace nexa::verify::compare {

/// What a diagnosis works with.
struct DiagnosisContext {
  Workplace workplace;
  std::time_t now = 0;
  WorkBudget budget;
  bool tries_commands = true;  ///< for `print`, on formats that it recognizes
};

/// Nothing for a comparator that does not read text with decimal points.
std::optional<validator::compare::Tolerance> text_tolerance(
    const validator::compare::Comparator& comparator);

/// Finds out why two regular files differ under `rules`. `reason` is what their comparator
/// reported. A remedy is returned only if the files agree once it is applied. Errors: `io`,
/// `unsupported`.
core::Result<FileFindings> diagnose_file(const std::string& a, const std::string& b,
                                         const core::JobOutput& rules, const std::string& reason,
                                         DiagnosisContext& context);

}  // namespace nexa::verify::compare
