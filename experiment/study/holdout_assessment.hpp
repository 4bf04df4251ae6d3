#pragma once

#include <string>

#include "experiment/study/study_session.hpp"

namespace nexa::experiment {

/// How `row` compares with the default's row, in words, e.g. "better than the default".
std::string assessment_of(const formats::Study& study, const HoldoutRow& row,
                          const HoldoutRow& usual);

}  // namespace nexa::experiment
