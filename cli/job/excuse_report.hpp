#pragma once

#include <string>

#include "cli/common/answer.hpp"

namespace nexa::cli {

/// The list `excused` of a check's details or of a native job's verdict. With `has_lines`, it
/// quotes a line for each excuse, and otherwise only those that vary for an unknown cause.
std::string excused_text(const Answered& details, bool has_lines = true);

}  // namespace nexa::cli
