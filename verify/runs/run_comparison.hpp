#pragma once

#include <set>
#include <span>
#include <string>

#include "verify/judge/judge.hpp"
#include "verify/runs/compared_run.hpp"

namespace nexa::verify::runs {

/// What a check knows besides its runs.
struct CheckRules {
  const observe::JobTrace& trace;
  RuleOf rule_of;
  std::string scratch;               ///< a directory
  std::set<std::string> appended{};  ///< paths that others may have appended to as well
  std::string script{};
  judge::Lessons remembered{};
};

/// Files have their names in the result, and the printed output is `native::printed_name`.
struct CheckJudgement : judge::Judgement {
  std::string shared;  ///< a file with lines that other jobs may have appended; empty: none
};

/// Judges a job and its replicas, in this order.
CheckJudgement judge_check(std::span<const ComparedRun> runs, const CheckRules& rules);

}  // namespace nexa::verify::runs
