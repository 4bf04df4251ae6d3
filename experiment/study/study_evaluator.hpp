#pragma once

#include <cstddef>
#include <string>

#include "core/result.hpp"
#include "experiment/study/study_runs.hpp"
#include "formats/config/study_file.hpp"

namespace nexa::experiment {

/// Runs points that another program proposes: one JSON document in, one out, a line each.
///
///   {"id":1,"values":{"policy.order.a":1.5,"policy.backfill.order":"saf"},"blocks":6}
///   {"id":1,"figures":{"wait_s.mean":512.3},"differences":[-0.21],"violation":0.0,"blocks":6}
///
/// `id` is anything and comes back; `blocks` counts from the first, and may be left out for all.
/// What has no say at a point need not be given. After a mistake the answer has `error` instead.
class StudyEvaluator {
 public:
  /// Both must outlive this.
  StudyEvaluator(const formats::Study& study, StudyRuns& runs) : study_(study), runs_(runs) {}

  /// What is open, and what is better: the first line that the other program gets.
  [[nodiscard]] std::string space() const;
  /// The answer to a line; empty if the runs were interrupted.
  [[nodiscard]] std::string answer(const std::string& line);

 private:
  const formats::Study& study_;
  StudyRuns& runs_;
};

}  // namespace nexa::experiment
