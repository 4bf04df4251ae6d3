#pragma once

#include <cstddef>
#include <string>

#include "core/result.hpp"
#include "experiment/study/study_session.hpp"
#include "formats/config/study_file.hpp"

namespace nexa::experiment {

/// What a study has found, for those who use it.
struct TunedPolicy {
  std::string file;  ///< a policy file that says where it comes from
  /// The whole scenario of `formats::Study::shown_block`: `nexa sim run` says all about it.
  std::string scenario;
  std::string slurm_conf;  ///< for the policy `slurm`, the lines that set its parameters
  std::vector<formats::ReportFact> advice;  ///< see `advice_on`
};

/// `point` counts from 1; 0 is the best one. Errors: `not_found` for a point that the study has not
/// looked at.
core::Result<TunedPolicy> tuned_policy(const formats::Study& study, const StudyOutcome& outcome,
                                       std::size_t point);

}  // namespace nexa::experiment
