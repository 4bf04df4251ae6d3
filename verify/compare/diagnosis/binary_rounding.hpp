#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "verify/compare/work_budget.hpp"

namespace nexa::verify::compare {

/// `f64` or `f32` if the file looks like a little-endian array, at its start and around `offset`.
/// Empty otherwise.
std::string_view raw_array_format(const std::string& path, std::uint64_t offset);

/// Whether two files of an unknown format seem to differ only in the last bits of floating-point
/// arrays. It is a guess: enough to spare a node, but not to verify a result.
bool seem_to_differ_by_rounding(const std::string& a, const std::string& b, WorkBudget& budget);

}  // namespace nexa::verify::compare
