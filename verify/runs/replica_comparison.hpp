#pragma once

#include <array>
#include <span>
#include <string>
#include <vector>

#include "verify/judge/judge.hpp"

// Passes the replicas of `--nexa-redundancy` to the judge.

namespace nexa::verify::runs {

struct ReplicaRun {
  judge::Run run;       ///< with its log, and without its files
  std::string summary;  ///< the directory that `summarize_changes` has written
};

struct ReplicaRules {
  compare::Workplace workplace;
  std::vector<core::JobOutput> outputs;
  std::size_t log_bytes = 0;  ///< a log of this size has lost its middle
  std::string script{};
  bool has_several_tasks = false;
  bool is_witness_independent = true;  ///< otherwise one faulty node can cause three versions
  judge::Lessons remembered{};
};

struct ReplicaJudgement : judge::Judgement {
  std::string difference{};      ///< for a person; empty if the two replicas agree
  bool is_only_printed = false;  ///< the difference, beside files that agree
  bool is_rounding = false;
  bool may_be_chance = false;  ///< all differences may follow the clock or the duration
  bool is_partial = false;     ///< a file has excuses, or the only result has varying lines
  bool has_evidence = true;    ///< the excuses leave a result to compare
  std::array<bool, 2> supported{};

  /// Whether the witness has the version of this run wherever the two replicas differ.
  [[nodiscard]] bool is_supported(std::size_t run) const { return supported.at(run); }
};

/// `replicas` are two whose clocks were left alone, and possibly a witness.
/// Errors: those of reading the summaries.
core::Result<ReplicaJudgement> judge_replicas(std::span<const ReplicaRun> replicas,
                                              const ReplicaRules& rules);

}  // namespace nexa::verify::runs
