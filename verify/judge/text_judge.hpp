#pragma once

#include <span>
#include <string>
#include <vector>

#include "verify/judge/excused_text.hpp"
#include "verify/judge/votes.hpp"

namespace nexa::verify::judge {

struct TextJudgement {
  std::vector<ExcusedText> runs;
  Lessons lessons;
  Votes votes{};  ///< none if the runs differ in too many values
};

/// Aligns each run's version of a text with the reference's, and excuses what the evidence allows.
/// The result refers to `texts`.
TextJudgement judge_text(const Context& context, const TextRules& rules,
                         std::span<const std::string> texts);

}  // namespace nexa::verify::judge
