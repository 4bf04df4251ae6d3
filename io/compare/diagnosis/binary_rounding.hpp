#pragma once

#include <string>

#include "io/compare/work_budget.hpp"

namespace nexa::io::compare {

/// Whether two files of an unknown format seem to differ only in the last bits of floating-point
/// arrays. It is a guess: enough to spare a node, but not to verify a result.
bool seem_to_differ_by_rounding(const std::string& a, const std::string& b, WorkBudget& budget);

}  // namespace nexa::io::compare
