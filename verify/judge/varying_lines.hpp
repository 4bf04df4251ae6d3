#pragma once

#include <span>

#include "verify/judge/excused_text.hpp"

namespace nexa::verify::judge {

/// Removes from the three texts of a tie-break the lines that differ in all of them, since a single
/// fault explains only two versions. The subject's excuses list them.
void remove_varying_lines(const Context& context, const UserTolerance& tolerance,
                          std::span<ExcusedText> texts);

}  // namespace nexa::verify::judge
