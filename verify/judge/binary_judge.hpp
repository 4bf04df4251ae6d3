#pragma once

#include <span>
#include <string>

#include "verify/judge/text_judge.hpp"

namespace nexa::verify::judge {

/// As `judge_text`, for the texts, Unix times and durations within a binary file.
TextJudgement judge_binary(const Context& context, TextRules rules,
                           std::span<const std::string> files);

}  // namespace nexa::verify::judge
