#pragma once

#include <ctime>
#include <optional>

#include "validator/compare/comparison.hpp"
#include "verify/compare/diagnosis/finding.hpp"

namespace nexa::verify::compare {

/// The causes of the differences that a comparison without any tolerance has found, and the
/// tolerances that cover them. `by_part`: the comparator is `content`, which has a tolerance for
/// each type and rules for parts. Nothing if the structure differs or cannot be read.
std::optional<FileFindings> findings_from(const validator::compare::Comparison& comparison,
                                          bool by_part, std::time_t now);

}  // namespace nexa::verify::compare
