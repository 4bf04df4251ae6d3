#pragma once

#include <span>

#include "verify/judge/excused_text.hpp"
#include "verify/judge/votes.hpp"

namespace nexa::verify::judge {

/// Gives a state to each value in which the subject's text still differs from the reference's.
/// `excused` has an element for each of the `texts`. `lessons` get the values that vary.
Votes vote_on_text(const Context& context, const TextRules& rules, std::span<const SplitText> texts,
                   std::span<const ExcusedText> excused, Lessons& lessons);

}  // namespace nexa::verify::judge
