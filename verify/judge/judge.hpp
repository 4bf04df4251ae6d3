#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "core/model/job_description.hpp"
#include "verify/compare/printed_file.hpp"
#include "verify/judge/judgement.hpp"

// Compares the runs of a job. A difference is excused only by a rule of the user's, or by evidence
// from the runs. docs/dev/judge.md explains how.

namespace nexa::verify::judge {

/// What reports call `Run::errors`. The rules of the log apply to it.
inline constexpr const char* errors_name = "stderr.txt";

struct Rules {
  compare::Workplace workplace;
  /// For the name of a file; null if it is not compared.
  std::function<const core::JobOutput*(const std::string&)> of_file;
  core::JobOutput log{};             ///< its `path` is the log's name
  std::set<std::string> appended{};  ///< the files that other jobs may append to as well
  bool shares_log = false;           ///< with other jobs
  bool is_parallel = false;          ///< printed and appended lines may come in any order
  std::string script{};              ///< what it spells out is no computed result
  std::string zone{};                ///< the job's `TZ`
  /// Removes from a text what Slurm and the private copies add. Null: nothing.
  std::function<std::string(std::string)> without_site{};
  Lessons remembered{};        ///< used only if the runs include no experiment
  bool shares_errors = false;  ///< as `shares_log`
};

/// `runs` are the subject, the reference, and any further ones.
Judgement judge(std::vector<Run> runs, const Rules& rules);

/// The diagnosis of a verdict for a run and the reference, whose numbers as replicas are given.
/// Null if no difference can be examined.
nlohmann::ordered_json diagnosis_of(const Judgement& judgement, std::size_t run,
                                    std::pair<std::uint32_t, std::uint32_t> replicas,
                                    const std::vector<core::JobOutput>& outputs,
                                    const compare::Workplace& workplace);

}  // namespace nexa::verify::judge
