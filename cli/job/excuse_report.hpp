#pragma once

#include <string>

#include "cli/common/answer.hpp"

namespace nexa::cli {

/// The list `excused` of a check's details or of a native job's verdict. With `has_lines`, it
/// quotes a line for each excuse, and otherwise only those that vary for an unknown cause.
std::string excused_text(const Answered& details, bool has_lines = true);

/// Its list `unverified`.
std::string unverified_values_text(const Answered& details);

/// Its list `disputed`. `loser` says whose lines it quotes.
std::string disputed_values_text(const Answered& details, const std::string& loser);

}  // namespace nexa::cli
