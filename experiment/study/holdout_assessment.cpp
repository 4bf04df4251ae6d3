#include "experiment/study/holdout_assessment.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tuner/comparison.hpp"

namespace nexa::experiment {

std::string assessment_of(const formats::Study& study, const HoldoutRow& row,
                          const HoldoutRow& usual) {
  if (&row == &usual && row.violation == 0) return "the default";
  if (row.strands_jobs) return "leaves jobs unfinished";
  if (row.violation > 0) {
    return fmt::format("violates the constraints: {}", fmt::join(row.broken, ", "));
  }
  if (usual.violation > 0) return "keeps the constraints, unlike the default";
  if (row.figures.size() < tuner::least_blocks_to_distinguish)
    return fmt::format("unknown: needs {} blocks", tuner::least_blocks_to_distinguish);
  if (!row.to_default.is_distinguishable()) return "not distinguishable from the default";
  const bool is_less = row.to_default.difference < 0;
  return is_less != study.options().objectives.front().maximize ? "better than the default"
                                                                : "worse than the default";
}

}  // namespace nexa::experiment
