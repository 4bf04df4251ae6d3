#pragma once

#include <span>
#include <string>
#include <vector>

#include "verify/judge/experiments.hpp"
#include "verify/judge/judge.hpp"

// Passes the replicas of `--nexa-redundancy` to the judge.

namespace nexa::verify::runs {

struct ReplicaRun {
  judge::Run run;       ///< with its streams, and without its files
  std::string summary;  ///< the directory that `summarize_changes` has written
};

struct ReplicaRules {
  compare::Workplace workplace;
  std::vector<core::JobOutput> outputs;
  std::size_t log_bytes = 0;  ///< a log of this size has lost its middle
  std::string script{};
  bool has_several_tasks = false;
  judge::Lessons remembered{};
};

struct ReplicaJudgement : judge::Judgement {
  judge::Conclusion conclusion{};
  std::string difference{};      ///< for a person; empty if the first two replicas agree
  bool is_only_printed = false;  ///< the difference, beside files that agree
  bool is_rounding = false;
  bool may_be_chance = false;   ///< a lost vote is no evidence against the node
  bool is_partial = false;      ///< a file has excuses, or a value is unverified
  bool has_unverified = false;  ///< the latter
  bool is_decided = false;      ///< the votes are final, and leave a result

  /// Whether a further run has the version of `side` wherever the first two differ.
  [[nodiscard]] bool supports(std::size_t run, std::size_t side) const;
  /// `other` is that of another subject. If it equals the reference in a file in which this one
  /// varies, those two are the majority. That is no evidence against a node.
  void yield_to(const ReplicaJudgement& other);
};

/// `replicas` are the subject, the reference, and the experiments or else a third ordinary one.
/// Errors: those of reading the summaries.
core::Result<ReplicaJudgement> judge_replicas(std::span<const ReplicaRun> replicas,
                                              const ReplicaRules& rules);

}  // namespace nexa::verify::runs
