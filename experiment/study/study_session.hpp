#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "experiment/run/site_check.hpp"
#include "experiment/study/study_runs.hpp"
#include "formats/config/study_file.hpp"
#include "formats/results/study_journal.hpp"
#include "tuner/comparison.hpp"
#include "tuner/search.hpp"

namespace nexa::experiment {

/// The strategy that does best against a policy in one of the adversary's objectives.
struct BestResponse {
  Attack attack;
  double figure = 0;  ///< of that objective: its mean on the hold-out
};

/// How one policy has done on the hold-out.
struct HoldoutRow {
  std::string name;                  ///< of a baseline, or `#17` for a point
  std::optional<std::size_t> point;  ///< its position among the candidates; none: a baseline
  std::vector<double> figures;       ///< of the first objective, by block
  std::vector<double> by_instance;   ///< their means, as `StudyOutcome::instances`
  tuner::Comparison to_default;
  /// The sum over constraints of how far their means lie beyond the bound, relative to it; 0: kept.
  double violation = 0;
  std::set<std::string> broken;         ///< the figures of those constraints
  bool strands_jobs = false;            ///< in some block, see `strands_jobs`
  std::vector<BestResponse> responses;  ///< by objective of the adversary
};

/// The default policy on one instance.
struct InstanceCheck {
  std::string name;
  SiteCheck site;
};

/// What a study has found.
struct StudyOutcome {
  tuner::SearchResult search;
  std::vector<std::string> instances;  ///< of the hold-out
  std::vector<HoldoutRow> holdout;     ///< baselines, the default first, and then the best points
  bool is_complete = false;            ///< all runs were made
  /// By the name of a baseline or a best point: its kinds of formula whose values were replaced.
  std::map<std::string, std::set<std::string>> faulty_formulas;
  std::vector<InstanceCheck> checks;  ///< see `check_instances`; `conclude` leaves them out
};

/// Searches as the study says, and tries the best points and all baselines on the hold-out. Where
/// the journal has all runs, none is made, and the outcome is that of the process that made them.
StudyOutcome conclude(const formats::Study& study, StudyRuns& runs);

/// One line for each entry of `faulty_formulas`, or only for the one named.
std::vector<std::string> formula_warnings(const StudyOutcome& outcome, std::string_view name = {});

/// A relative difference of `tuner::Candidate::scores` as people read it: `-57.1 %`.
std::string difference_text(double difference);

/// A point's number, as people know it: `#17`.
std::string point_name(std::size_t candidate);

/// Whether the study has looked at this point; points count from 1. Errors: `not_found`.
core::Result<void> check_point(const StudyOutcome& outcome, std::size_t point);

/// The document of schema `nexa.tune/1`, with a line break at its end.
std::string to_json(const formats::Study& study, const StudyOutcome& outcome);

}  // namespace nexa::experiment
